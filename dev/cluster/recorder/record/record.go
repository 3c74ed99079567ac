// Package record writes the arguments of Kubernetes' validation functions as manifests, one JSON document per line.
package record

import (
	"encoding/json"
	"os"
	"reflect"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/pkg/apis/apps"
	"k8s.io/kubernetes/pkg/apis/core"

	_ "k8s.io/kubernetes/pkg/apis/apps/install"
	_ "k8s.io/kubernetes/pkg/apis/autoscaling/install"
	_ "k8s.io/kubernetes/pkg/apis/batch/install"
	_ "k8s.io/kubernetes/pkg/apis/core/install"
	_ "k8s.io/kubernetes/pkg/apis/networking/install"
	_ "k8s.io/kubernetes/pkg/apis/policy/install"
	_ "k8s.io/kubernetes/pkg/apis/rbac/install"
	_ "k8s.io/kubernetes/pkg/apis/scheduling/install"
	_ "k8s.io/kubernetes/pkg/apis/storage/install"
)

var (
	depth  int
	output = open()
)

func open() *os.File {
	file, err := os.OpenFile(os.Getenv("RECORDING"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o666)
	if err != nil {
		panic(err)
	}
	return file
}

// Call records the arguments of a function, unless another recorded function called it.
// The result must be called when the function returns.
func Call(function string, arguments ...any) func() {
	depth++
	if depth == 1 {
		recordAll(function, arguments)
	}
	return func() { depth-- }
}

func recordAll(function string, arguments []any) {
	whole := false
	for _, argument := range arguments {
		if object, ok := argument.(runtime.Object); ok && !reflect.ValueOf(object).IsNil() {
			whole = true
			write(object)
		}
	}
	if whole {
		return
	}
	for _, argument := range arguments {
		if object := around(function, argument); object != nil {
			addVolumes(object, arguments)
			write(object)
			return
		}
	}
}

// addVolumes adds the volumes that the mounts of a container refer to.
func addVolumes(object runtime.Object, arguments []any) {
	pod, ok := object.(*core.Pod)
	for _, argument := range arguments {
		volumes, isVolumes := argument.(map[string]core.VolumeSource)
		if !ok || !isVolumes {
			continue
		}
		for name, source := range volumes {
			pod.Spec.Volumes = append(pod.Spec.Volumes, core.Volume{Name: name, VolumeSource: source})
		}
	}
}

func write(object runtime.Object) {
	kinds, _, err := legacyscheme.Scheme.ObjectKinds(object)
	if err != nil {
		return
	}
	version := schema.GroupVersion{Group: kinds[0].Group, Version: "v1"}
	if version.Group == "autoscaling" {
		version.Version = "v2"
	}
	// Conversion may change the object, which the test still uses.
	versioned, err := legacyscheme.Scheme.ConvertToVersion(object.DeepCopyObject(), version)
	if err != nil {
		return
	}
	manifest, err := runtime.DefaultUnstructuredConverter.ToUnstructured(versioned)
	if err != nil {
		return
	}
	delete(manifest, "status")
	if metadata, ok := manifest["metadata"].(map[string]any); ok {
		for _, field := range []string{"namespace", "uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp", "managedFields"} {
			delete(metadata, field)
		}
	}
	line, err := json.Marshal(manifest)
	if err != nil {
		return
	}
	if _, err := output.Write(append(line, '\n')); err != nil {
		panic(err)
	}
}

// around returns an otherwise valid object that contains the part, or nil if no kind has such a part.
func around(function string, part any) runtime.Object {
	value := reflect.ValueOf(part)
	if value.Kind() == reflect.Pointer {
		if value.IsNil() {
			return nil
		}
		value = value.Elem()
	}
	if !value.IsValid() || !isAPI(value.Type()) {
		return nil
	}
	meta := metav1.ObjectMeta{Name: "recorded"}
	storage := core.ResourceList{core.ResourceStorage: resource.MustParse("1Gi")}
	modes := []core.PersistentVolumeAccessMode{core.ReadWriteOnce}
	labels := map[string]string{"app": "recorded"}
	selector := &metav1.LabelSelector{MatchLabels: labels}
	spec := core.PodSpec{Containers: []core.Container{{Name: "main", Image: "image"}}}
	template := core.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: spec}
	for _, named := range []bool{true, false} {
		for _, object := range []runtime.Object{
			&core.Pod{ObjectMeta: meta, Spec: *spec.DeepCopy()},
			&core.PersistentVolumeClaim{ObjectMeta: meta, Spec: core.PersistentVolumeClaimSpec{
				AccessModes: modes, Resources: core.VolumeResourceRequirements{Requests: storage}}},
			&core.PersistentVolume{ObjectMeta: meta, Spec: core.PersistentVolumeSpec{AccessModes: modes, Capacity: storage}},
			&core.Service{ObjectMeta: meta, Spec: core.ServiceSpec{Ports: []core.ServicePort{{Port: 80}}}},
			&apps.DaemonSet{ObjectMeta: meta, Spec: apps.DaemonSetSpec{Selector: selector, Template: *template.DeepCopy()}},
		} {
			if place(reflect.ValueOf(object).Elem(), value, strings.ToLower(function), named) {
				return object
			}
		}
	}
	return nil
}

// isAPI reports whether a type, or the item type of a list, belongs to the Kubernetes API.
func isAPI(part reflect.Type) bool {
	if part.Kind() == reflect.Slice && part.Name() == "" {
		part = part.Elem()
	}
	return strings.Contains(part.PkgPath(), "/pkg/apis/") && !strings.Contains(part.PkgPath(), "/meta/")
}

type field struct {
	name string
	kind reflect.Type
	// value creates the parts around the field if they are missing.
	value func() reflect.Value
}

// place sets the first field with the part's type, in breadth-first order. If named, the function's name must contain that of the field.
func place(root, part reflect.Value, function string, named bool) bool {
	seen := map[reflect.Type]bool{}
	queue := []field{{kind: root.Type(), value: func() reflect.Value { return root }}}
	for len(queue) > 0 {
		next := queue[0]
		queue = queue[1:]
		fits := !named || (next.name != "" && strings.Contains(function, strings.ToLower(next.name)))
		if fits && assign(next, part) {
			return true
		}
		inner, value := next.kind, next.value
		switch inner.Kind() {
		case reflect.Pointer:
			inner = inner.Elem()
			value = func() reflect.Value {
				pointer := next.value()
				if pointer.IsNil() {
					pointer.Set(reflect.New(inner))
				}
				return pointer.Elem()
			}
		case reflect.Slice:
			inner = inner.Elem()
			value = func() reflect.Value { return first(next.value()) }
		}
		if inner.Kind() != reflect.Struct || seen[inner] || !isAPI(inner) {
			continue
		}
		seen[inner] = true
		for index := range inner.NumField() {
			one := inner.Field(index)
			queue = append(queue, field{one.Name, one.Type, func() reflect.Value { return value().Field(index) }})
		}
	}
	return false
}

// first returns the first item of a list. It adds one if the list is empty.
func first(list reflect.Value) reflect.Value {
	if list.Len() == 0 {
		list.Set(reflect.MakeSlice(list.Type(), 1, 1))
		if name := list.Index(0).FieldByName("Name"); name.IsValid() && name.Kind() == reflect.String {
			name.SetString("recorded")
		}
	}
	return list.Index(0)
}

func assign(to field, part reflect.Value) bool {
	switch to.kind {
	case part.Type():
		to.value().Set(part)
	case reflect.PointerTo(part.Type()):
		pointer := reflect.New(part.Type())
		pointer.Elem().Set(part)
		to.value().Set(pointer)
	case reflect.SliceOf(part.Type()):
		to.value().Set(reflect.Append(reflect.Zero(to.kind), part))
	default:
		return false
	}
	return true
}
