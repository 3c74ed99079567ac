module kubesets.invalid/pause

go 1.27.3
