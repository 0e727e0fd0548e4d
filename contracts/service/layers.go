package service

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/rfc/mesh"
)

// A Layer is configuration outside the service that makes something retry on
// the way to a host.
type Layer struct {
	Name     string // what it is called: Istio VirtualService orders
	Host     string // the first label of the host, or a cluster's name
	Retries  int    // beside the first attempt
	Default  bool   // nobody wrote the number; it is what the product does
	Position evctl.Position
}

// loadLayers reads mesh, gateway and client configuration.
func (s *Service) loadLayers() error {
	r := s.Spec.Retries
	s.Layers.Why = "the contract has no retries block; add one that lists every layer that may retry"
	if s.doc.Root().Get("spec", "retries").Exists() {
		s.Layers.State = Present
	}
	var sources []mesh.Source
	for _, list := range []struct {
		key   string
		files []string
	}{{"istio", r.Istio}, {"envoy", r.Envoy}, {"gatewayApi", r.GatewayAPI}, {"grpc", r.GRPC}} {
		for i, name := range list.files {
			text, err := s.read(name, "spec", "retries", list.key, i)
			if err != nil {
				return err
			}
			if text == nil {
				s.Layers.State, s.Layers.Why = Broken, name+" cannot be read"
				continue
			}
			sources = append(sources, mesh.Source{Name: s.resolve(name), Text: text})
		}
	}
	files := mesh.Read(s.Metadata.Name, sources)
	routed := slices.ContainsFunc(files, func(f mesh.File) bool { return len(f.Routes) > 0 })
	for i, file := range files {
		s.addLayers(sources[i].Name, file, routed)
	}
	if len(r.Nginx) > 0 && s.Layers.State != Broken {
		s.Layers.State, s.Layers.Why = Outside, "nginx configuration is not supported"
	}
	return nil
}

// addLayers records the routes of a file, and what keeps them from being complete.
// A file may hold budgets or defaults alone if the service is routed in another.
func (s *Service) addLayers(name string, file mesh.File, routed bool) {
	if file.Err != nil {
		s.unreadable(file.Err)
		s.Layers.State, s.Layers.Why = Broken, name+" cannot be read"
		return
	}
	self := hostOf(s.Metadata.Name)
	hosts := []string{self}
	for _, operation := range s.Spec.Operations {
		for _, call := range operation.Calls {
			hosts = append(hosts, hostOf(call.To))
		}
	}
	unknown, matched := file.Unknown, routed && len(file.Routes) == 0 && (len(file.Budgets) > 0 || file.Defaults)
	for _, route := range file.Routes {
		layer := Layer{route.Layer, route.Host, route.Retries, route.Default, route.Position}
		s.Layers.Value = append(s.Layers.Value, layer)
		s.byHost[layer.Host] = append(s.byHost[layer.Host], layer)
		matched = matched || slices.Contains(hosts, layer.Host)
	}
	if !matched {
		unknown = append(unknown, evctl.Related{Position: evctl.Position{File: name, Line: 1, Column: 1},
			Message: fmt.Sprintf("%s has no route to %s or to a service that it calls; list the rendered file that has one", name, self)})
	}
	inputs := hidden.Of(s)
	inputs.UnknownRetries = append(inputs.UnknownRetries, unknown...)
	inputs.Budgets, inputs.Timeouts = append(inputs.Budgets, file.Budgets...), append(inputs.Timeouts, file.Timeouts...)
}

// hostOf is the part of a host that names the service.
func hostOf(host string) string { return mesh.Host(host) }
