package openapi

import (
	"slices"
	"strings"
)

// Join adds the operations of another document. Operations that change something at different
// routes under one id are then named by their routes, so that none gets the results of another.
func Join(d *Document, more ...Operation) {
	d.Operations = append(d.Operations, more...)
	first, shared := map[string]string{}, map[string]bool{}
	for _, o := range d.Operations {
		if slices.Contains([]string{"POST", "PUT", "PATCH", "DELETE"}, o.Method) {
			if first[o.ID] == "" {
				first[o.ID] = o.route()
			}
			shared[o.ID] = shared[o.ID] || first[o.ID] != o.route()
		}
	}
	for i, o := range d.Operations {
		d.Operations[i].sharesID = o.ID != "" && shared[o.ID]
	}
}

// SharedHint returns the end of a message about an unknown name, if the name is the id of several operations.
func SharedHint(d *Document, id string) string {
	var routes []string
	for _, o := range d.Operations {
		if o.sharesID && o.ID == id {
			routes = append(routes, o.route())
		}
	}
	if len(routes) == 0 {
		return ""
	}
	return "; several operations have that id, so name each by its method and path: " + strings.Join(routes[:min(len(routes), 5)], ", ")
}

func (o Operation) route() string { return o.Method + " " + o.Path }
