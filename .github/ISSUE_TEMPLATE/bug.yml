name: Bug report
description: Something doesn't work as expected
labels: [bug]
body:
  - type: textarea
    id: problem
    attributes:
      label: What happened?
      description: Describe the steps, what you expected and what you got. A screenshot helps.
    validations:
      required: true
  - type: input
    id: versions
    attributes:
      label: Versions
      description: Kube Sets, VS Code, operating system and Kubernetes (`kubectl version`)
      placeholder: Kube Sets 1.2.0, VS Code 1.106, macOS 15, Kubernetes 1.34
    validations:
      required: true
  - type: textarea
    id: log
    attributes:
      label: Log
      description: Run **Kube Sets - Show Extension Log** and copy the lines about the problem. Remove names that you don't want to publish.
      render: text
