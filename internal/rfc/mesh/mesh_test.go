package mesh

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

func TestRead(t *testing.T) {
	const (
		route    = "kind: HTTPRoute\nspec: {parentRefs: [{name: edge}], rules: [{backendRefs: [{name: shop}]}]}\n---\n"
		gateway  = "kind: Gateway\nmetadata: {name: edge}\nspec: {gatewayClassName: "
		inA      = "kind: Gateway\nmetadata: {name: edge, namespace: a}\nspec: {gatewayClassName: "
		class    = "kind: GatewayClass\nmetadata: {name: c}\nspec: {controllerName: "
		injected = "\n---\nkind: Namespace\nmetadata: {labels: {istio-injection: enabled}}\n---\n"
		operator = "kind: IstioOperator\nspec: {meshConfig: {defaultHttpRetryPolicy: {attempts: "
	)
	for _, test := range []struct {
		name, text string
		want       []string
	}{
		{"an Istio route says nothing", "kind: VirtualService\nspec: {http: [{route: [{destination: {host: shop.ns.svc}}, {destination: {host: bank}}]}]}", []string{"shop 2 default", "bank 2 default"}},
		{"an Istio route says zero", "kind: VirtualService\nspec: {http: [{retries: {attempts: 0}, route: [{destination: {host: shop}}]}]}", []string{"shop 0"}},
		{"another kind of Istio", "kind: DestinationRule\nspec: {http: [{route: [{destination: {host: shop}}]}]}", nil},
		{"objects in a list, and an empty document", "---\n---\nkind: List\nitems: [{kind: VirtualService, spec: {http: [{retries: {attempts: 4}, route: [{destination: {host: shop}}]}]}}]", []string{"shop 4"}},
		{"Envoy's policy of the host", "a: [{virtual_hosts: [{retry_policy: {}, routes: [{route: {cluster: shop}}, {route: {cluster: bank, retry_policy: {num_retries: 0}}}]}]}]", []string{"shop 1 default", "bank 0"}},
		{"Envoy without a policy", "virtual_hosts: [{routes: [{route: {cluster: shop}}, {redirect: {}}]}]", []string{"shop 0"}},
		{"a route of the Gateway API", "kind: HTTPRoute\nspec: {rules: [{retry: {attempts: 2}, backendRefs: [{name: shop}]}, {backendRefs: [{name: bank}]}]}", []string{"shop 2", "bank 0"}},
		{"a policy of Envoy Gateway", "kind: BackendTrafficPolicy\nspec: {retry: {}, targetRef: {name: shop}}", []string{"shop 2 default", "unknown"}},
		{"a policy without retry", "kind: BackendTrafficPolicy\nspec: {targetRefs: [{name: shop}]}", []string{"shop 0"}},
		{"gRPC counts the first attempt", `{"methodConfig": [{"retryPolicy": {"maxAttempts": 4}}, {"timeout": "1s"}]}`, []string{"shop 3", "shop 0"}},
		{"an empty Istio block", "kind: VirtualService\nspec: {http: [{retries: {}, route: [{destination: {host: shop}}]}]}", []string{"shop 0"}},
		{"a null Istio block", "kind: VirtualService\nspec: {http: [{retries: null, route: [{destination: {host: shop}}]}]}", []string{"shop 2 default"}},
		{"a misspelled count", "kind: VirtualService\nspec: {http: [{retries: {attempt: 3}, route: [{destination: {host: shop}}]}]}", []string{"shop 0", "unknown"}},
		{"a template as count", "kind: VirtualService\nspec: {http: [{retries: {attempts: '{{ .n }}'}, route: [{destination: {host: shop}}]}]}", []string{"error"}},
		{"reads", "kind: VirtualService\nspec: {http: [{match: [{method: {regex: GET|HEAD}}], route: [{destination: {host: shop}}]}]}", []string{"shop 0"}},
		{"reads or a path", "kind: VirtualService\nspec: {http: [{match: [{method: {exact: GET}}, {uri: {prefix: /}}], route: [{destination: {host: shop}}]}]}", []string{"shop 2 default"}},
		{"a mirror", "kind: VirtualService\nspec: {http: [{retries: {}, mirror: {host: copy}, route: [{destination: {host: shop}}]}]}", []string{"shop 0", "shop 1"}},
		{"weighted clusters in JSON names", "virtualHosts: [{routes: [{route: {retryPolicy: {numRetries: 3}, weightedClusters: {clusters: [{name: shop}, {name: bank}]}}}]}]", []string{"shop 3", "bank 3"}},
		{"Envoy reads", "virtual_hosts: [{retry_policy: {}, routes: [{match: {headers: [{name: ':method', string_match: {exact: GET}}]}, route: {cluster: shop}}]}]", []string{"shop 0"}},
		{"a policy on a Gateway", "kind: BackendTrafficPolicy\nspec: {retry: {numRetries: 5}, targetRefs: [{kind: Gateway, name: edge}]}\n---\nkind: HTTPRoute\nspec: {parentRefs: [{name: edge}], rules: [{backendRefs: [{name: shop}]}]}", []string{"shop 5", "shop 0", "unknown"}},
		{"a Gateway of Istio", route + gateway + "istio}", []string{"shop 2 default"}},
		{"a Gateway of Envoy", route + gateway + "eg}", []string{"shop 0"}},
		{"sidecars behind Envoy", route + gateway + "eg}" + injected, []string{"shop 0", "unknown"}},
		{"sidecars of a revision", route + gateway + "eg}\n---\nkind: Namespace\nmetadata: {labels: {istio.io/rev: a}}", []string{"shop 0", "unknown"}},
		{"the sidecar of a pod", route + gateway + "eg}\n---\nspec: {template: {metadata: {labels: {sidecar.istio.io/inject: 'true'}}}}", []string{"shop 0", "unknown"}},
		{"no sidecars", route + gateway + "eg}\n---\nkind: Namespace\nmetadata: {labels: {istio-injection: disabled}}", []string{"shop 0"}},
		{"sidecars without retries", route + gateway + "eg}" + injected + operator + "0}}}", []string{"shop 0"}},
		{"sidecars with a route", route + gateway + "eg}" + injected + "kind: HTTPRoute\nspec: {parentRefs: [{kind: Service, name: shop}], rules: [{retry: {attempts: 0}}]}", []string{"shop 0", "shop 0"}},
		{"a Gateway of another product", route + gateway + "kong}", []string{"shop 0", "unknown"}},
		{"a class of Istio", route + gateway + "envoy}\n---\nkind: GatewayClass\nmetadata: {name: envoy}\nspec: {controllerName: istio.io/gateway-controller}", []string{"shop 2 default"}},
		{"a mesh without retries", route + gateway + "istio}\n---\nkind: IstioOperator\nspec: {meshConfig: {defaultHttpRetryPolicy: {attempts: 0}}}", []string{"shop 0"}},
		{"a mesh with more retries", "kind: VirtualService\nspec: {http: [{route: [{destination: {host: shop}}]}]}\n---\nkind: ConfigMap\ndata: {mesh: 'defaultHttpRetryPolicy: {attempts: 5}'}", []string{"shop 5 default"}},
		{"Gateways of one name", route + gateway + "istio}\n---\n" + gateway + "eg}", []string{"shop 2 default"}},
		{"the Gateway of the route's namespace", "metadata: {namespace: b}\n" + route + inA + "istio}\n---\n" + gateway + "eg}", []string{"shop 0"}},
		{"a Gateway of another namespace", "metadata: {namespace: b}\n" + route + inA + "eg}", []string{"shop 0", "unknown"}},
		{"classes of one name", route + gateway + "c}\n---\n" + class + "istio.io/a}\n---\n" + class + "envoy}", []string{"shop 2 default"}},
		{"two meshes", route + gateway + "istio}\n---\n" + operator + "3}}}\n---\n" + operator + "0}}}", []string{"shop 3 default"}},
		{"a second mesh with the default", route + gateway + "istio}\n---\nkind: IstioOperator\n---\n" + operator + "0}}}", []string{"shop 2 default"}},
		{"Istio beside Linkerd", "kind: HTTPRoute\nspec: {parentRefs: [{kind: Service, name: shop}], rules: [{}]}\n---\nmeshConfig: {}\n---\napiVersion: linkerd.io/v1", []string{"shop 2 default"}},
		{"an unknown filter", "kind: HTTPRoute\nspec: {rules: [{filters: [{type: ExtensionRef}, {type: URLRewrite}], backendRefs: [{name: shop}]}]}", []string{"shop 0", "unknown"}},
		{"a filter of reads", "kind: HTTPRoute\nspec: {rules: [{matches: [{method: GET}], filters: [{type: ExtensionRef}], backendRefs: [{name: shop}]}]}", []string{"shop 0"}},
		{"a route in an unknown mesh", "kind: HTTPRoute\nspec: {parentRefs: [{kind: Service, name: shop}], rules: [{}]}", []string{"shop 0", "unknown"}},
		{"a route in Istio's mesh", "kind: HTTPRoute\nspec: {parentRefs: [{kind: Service, name: shop}], rules: [{}]}\n---\nmeshConfig: {}", []string{"shop 2 default"}},
		{"bound to a gateway only", "kind: VirtualService\nspec: {gateways: [edge], http: [{retries: {}, route: [{destination: {host: shop}}]}]}", []string{"shop 0", "unknown"}},
		{"bound to the mesh too", "kind: VirtualService\nspec: {gateways: [edge, mesh], http: [{retries: {}, route: [{destination: {host: shop}}]}]}", []string{"shop 0"}},
		{"Linkerd annotations", "kind: Service\nmetadata: {name: shop, annotations: {retry.linkerd.io/http: 5xx, retry.linkerd.io/limit: '3'}}", []string{"shop 3"}},
		{"a Linkerd profile", "kind: ServiceProfile\nmetadata: {name: shop.ns.svc}\nspec: {routes: [{isRetryable: TRUE, condition: {method: POST}}, {isRetryable: true, condition: {method: GET}}]}", []string{"shop 1 default", "shop 0"}},
		{"hedging", "methodConfig: [{hedgingPolicy: {MaxAttempts: 4}}]", []string{"shop 3"}},
		{"another product", "kind: Middleware\nspec: {retry: {attempts: 4}}", []string{"unknown"}},
		{"nginx repeats a POST", "kind: Ingress\nmetadata: {annotations: {nginx.ingress.kubernetes.io/proxy-next-upstream: error non_idempotent}}", []string{"unknown"}},
		{"a header of Envoy", "kind: VirtualService\nspec: {http: [{retries: {}, headers: {request: {set: {x-envoy-retry-on: 5xx}}}, route: [{destination: {host: shop}}]}]}", []string{"shop 0", "unknown"}},
		{"truncated", "kind: VirtualService\nspec: {http: [", []string{"error"}},
	} {
		file := Read("shop", []Source{{"mesh.yaml", []byte(test.text)}})[0]
		var got []string
		for _, r := range file.Routes {
			text := fmt.Sprintf("%s %d", r.Host, r.Retries)
			if r.Default {
				text += " default"
			}
			if got = append(got, text); r.Position.Line == 0 {
				t.Errorf("%s: %s has no position", test.name, r.Layer)
			}
		}
		for range file.Unknown {
			got = append(got, "unknown")
		}
		if file.Err != nil {
			got = append(got, "error")
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: got %v, want %v", test.name, got, test.want)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte("kind: VirtualService\nspec: {http: [{retries: {attempts: 3}, route: [{destination: {host: a.b}}]}]}\n---\nvirtual_hosts: [{routes: [{route: {cluster: c, retry_policy: {}}}]}]"))
	f.Add([]byte("kind: List\nitems: [{kind: HTTPRoute, spec: {rules: [{retry: {attempts: x}}]}}, {kind: BackendTrafficPolicy, spec: {retry: {numRetries: -1}}}]"))
	f.Fuzz(func(t *testing.T, text []byte) {
		file := Read("shop", []Source{{"mesh.yaml", text}})[0]
		var own *yamldoc.Error
		if file.Err != nil && !errors.As(file.Err, &own) {
			t.Errorf("%v is no *yamldoc.Error", file.Err)
		}
		for _, r := range file.Routes {
			if r.Retries < 0 || r.Retries > MaxRetries {
				t.Errorf("%d retries", r.Retries)
			}
		}
	})
}
