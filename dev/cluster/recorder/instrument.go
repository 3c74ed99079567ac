// Copies Kubernetes' validation packages, with functions that record their arguments:
//
//	go run instrument.go <source of Kubernetes> <group>…
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const recordPackage = "kubesets.invalid/cluster/record"

var validates = regexp.MustCompile(`^[vV]alidate`)

func main() {
	for _, group := range os.Args[2:] {
		files, err := filepath.Glob(filepath.Join(os.Args[1], "pkg/apis", group, "validation/*.go"))
		if err != nil || len(files) == 0 {
			log.Fatalf("No validation of %s in %s: %v", group, os.Args[1], err)
		}
		for _, file := range files {
			source, err := os.ReadFile(file)
			if err == nil && !strings.HasSuffix(file, "_test.go") {
				source, err = instrument(source)
			}
			if err == nil {
				err = os.MkdirAll(group, 0o777)
			}
			if err == nil {
				err = os.WriteFile(filepath.Join(group, filepath.Base(file)), source, 0o666)
			}
			if err != nil {
				log.Fatal(err)
			}
		}
	}
}

// instrument inserts code only at the end of lines, so that test failures refer to the original lines.
func instrument(source []byte) ([]byte, error) {
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	type insertion struct {
		at   token.Pos
		text string
	}
	var insertions []insertion
	for _, declaration := range file.Decls {
		function, ok := declaration.(*ast.FuncDecl)
		if !ok || function.Recv != nil || function.Body == nil || !validates.MatchString(function.Name.Name) {
			continue
		}
		arguments := []string{fmt.Sprintf("%q", function.Name.Name)}
		for _, parameter := range function.Type.Params.List {
			for _, name := range parameter.Names {
				if name.Name != "_" {
					arguments = append(arguments, name.Name)
				}
			}
		}
		call := fmt.Sprintf(" defer record.Call(%s)();", strings.Join(arguments, ", "))
		insertions = append(insertions, insertion{function.Body.Lbrace + 1, call})
	}
	if len(insertions) == 0 {
		return source, nil
	}
	insertions = slices.Insert(insertions, 0, insertion{file.Name.End(), fmt.Sprintf("; import %q", recordPackage)})
	var result []byte
	from := 0
	for _, one := range insertions {
		at := int(one.at) - int(file.FileStart)
		result = append(append(result, source[from:at]...), one.text...)
		from = at
	}
	return append(result, source[from:]...), nil
}
