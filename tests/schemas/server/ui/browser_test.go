package ui

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// A browser is one tab of Chromium.
type browser struct {
	registry
	ctx context.Context

	mu       sync.Mutex
	logged   []string // violations of the policy and failed loads
	requests []string
}

func open(r registry) *browser {
	program, err := exec.LookPath("chromium")
	if err != nil {
		r.Skip("no chromium: apt-get install chromium")
	}
	dir, err := os.MkdirTemp("", "evctl-browser-") // a browser may write to it while it ends
	if err != nil {
		r.Fatal(err)
	}
	r.Cleanup(func() { os.RemoveAll(dir) })
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
	r.Cleanup(cancel)
	ctx, cancel = chromedp.NewExecAllocator(ctx, append(slices.Clone(chromedp.DefaultExecAllocatorOptions[:]), chromedp.ExecPath(program), chromedp.NoSandbox,
		chromedp.DisableGPU, chromedp.Flag("disable-component-update", true), chromedp.Flag("no-proxy-server", true), chromedp.Flag("disable-back-forward-cache", true),
		chromedp.Flag("disable-features", "RenderDocument,ProactivelySwapBrowsingInstance,SpareRendererForSitePerProcess,Translate"),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"), chromedp.UserDataDir(dir), chromedp.WindowSize(1280, 900))...)
	r.Cleanup(cancel)
	// Events that this version of the protocol does not know are not errors.
	ctx, _ = chromedp.NewContext(ctx, chromedp.WithErrorf(func(string, ...any) {}))
	r.Cleanup(func() { chromedp.Cancel(ctx) })
	b := &browser{registry: r, ctx: ctx}
	chromedp.ListenTarget(ctx, func(event any) {
		b.mu.Lock()
		defer b.mu.Unlock()
		switch e := event.(type) {
		case *log.EventEntryAdded:
			b.logged = append(b.logged, e.Entry.Text)
		case *network.EventRequestWillBeSent:
			b.requests = append(b.requests, e.Request.URL)
		}
	})
	b.run(log.Enable(), network.Enable())
	b.login("admin")
	return b
}

func (b *browser) run(actions ...chromedp.Action) {
	b.Helper()
	if err := chromedp.Run(b.ctx, actions...); err != nil {
		b.Fatal(err)
	}
}

func (b *browser) login(user string) {
	b.run(network.SetExtraHTTPHeaders(network.Headers{"Authorization": "Bearer " + user}))
}

func (b *browser) visit(path string) { b.run(chromedp.Navigate(b.url + path)) }

func (b *browser) eval(script string) (answer string) {
	b.Helper()
	b.run(chromedp.Evaluate("String("+script+")", &answer))
	return answer
}

func (b *browser) want(selector, part string) {
	b.Helper()
	if got := b.eval(fmt.Sprintf("document.querySelector(%q)?.innerText", selector)); !strings.Contains(got, part) {
		b.Errorf("%s: %s has %q, want %q", b.eval("location"), selector, got, part)
	}
}

// tabTo presses Tab until the element has the focus. Each stop must show the focus.
func (b *browser) tabTo(selector string) {
	b.Helper()
	for range 30 {
		b.run(chromedp.KeyEvent(kb.Tab))
		switch b.eval(fmt.Sprintf(`(e => getComputedStyle(e).outlineStyle === "none" || e.getBoundingClientRect().x < 0 ? "unseen" : e.matches(%q))(document.activeElement)`, selector)) {
		case "true":
			return
		case "unseen":
			b.Fatalf("the focus is not visible on %.200s", b.eval("document.activeElement.outerHTML"))
		}
	}
	b.Fatalf("Tab does not reach %s", selector)
}

// enter presses Enter and waits for the next page.
func (b *browser) enter() {
	b.Helper()
	if _, err := chromedp.RunResponse(b.ctx, chromedp.KeyEvent(kb.Enter)); err != nil {
		b.Fatal(err)
	}
}

// paste replaces the text of the focused field.
func (b *browser) paste(text string) {
	b.eval(fmt.Sprintf(`(document.activeElement.select(), document.execCommand("insertText", false, %q))`, text))
}

// faults lists controls without a label, text with a contrast below 4.5:1, and a page that is too wide.
const faults = `(() => {
  const parse = (text) => text.match(/[\d.]+/g).map(Number);
  const luminance = (c) => [0.2126, 0.7152, 0.0722].reduce((sum, w, i) => sum + w * ((c[i] / 255 + 0.055) / 1.055) ** 2.4, 0.05);
  const behind = (e) => { const c = parse(getComputedStyle(e).backgroundColor); return c[3] === 0 ? behind(e.parentElement) : c; };
  const found = new Set();
  if (document.documentElement.scrollWidth > innerWidth) found.add("too wide");
  for (const e of document.querySelectorAll("body *")) {
    if (e.matches("input, select, textarea") && !e.labels.length) found.add("no label: " + e.name);
    const ratio = luminance(parse(getComputedStyle(e).color)) / luminance(behind(e));
    if (Math.max(ratio, 1 / ratio) < 4.5) found.add("faint: " + e.tagName + "." + e.className);
  }
  return Array.from(found);
})()`

// look checks the page in light, in dark and in a narrow window. EVCTL_SCREENSHOTS names a
// folder for pictures.
func (b *browser) look(name string) {
	b.Helper()
	var backgrounds []string
	for _, view := range []struct {
		name, scheme string
		width        int64
	}{{"narrow", "light", 375}, {"dark", "dark", 1280}, {"light", "light", 1280}} {
		b.run(chromedp.EmulateViewport(view.width, 800), emulation.SetEmulatedMedia().WithFeatures([]*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: view.scheme}}))
		if found := b.eval(faults); found != "" {
			b.Errorf("%s, %s: %s", name, view.name, found)
		}
		backgrounds = append(backgrounds, b.eval("getComputedStyle(document.body).backgroundColor"))
		if dir := os.Getenv("EVCTL_SCREENSHOTS"); dir != "" {
			var picture []byte
			b.eval("scrollTo(0, 0)")
			b.run(chromedp.FullScreenshot(&picture, 100))
			if err := os.WriteFile(filepath.Join(dir, "registry-"+name+"-"+view.name+".png"), picture, 0o644); err != nil {
				b.Fatal(err)
			}
		}
	}
	if backgrounds[1] == backgrounds[2] {
		b.Errorf("%s: dark and light are both %s", name, backgrounds[1])
	}
}

func TestInBrowser(t *testing.T) {
	b := open(start(t))
	b.visit("/ui")
	b.want("main", "There are no subjects yet")
	b.fill()
	b.keyboard()
	b.hostileText()

	b.visit("/ui/?q=amount")
	b.want("td.names", "amount")
	b.look("search")

	b.login("team")
	b.visit("/ui/version?subject=money")
	b.want(".fields", "minor")
	b.want(".facts", "order.refunded")
	if page := b.eval("document.documentElement.outerHTML"); strings.Contains(page, secret) {
		t.Errorf("an unreadable subject is shown: %s", page)
	}
	b.look("version")

	b.mu.Lock()
	if len(b.logged) > 0 || !slices.Contains(b.requests, b.url+"/ui/style.css") || slices.ContainsFunc(b.requests, func(u string) bool { return !strings.HasPrefix(u, b.url+"/ui") }) {
		t.Errorf("the browser logged %q and requested %q", b.logged, b.requests)
	}
	b.mu.Unlock()

	if title := b.eval(`(document.body.append(Object.assign(document.createElement("script"), {textContent: "document.title = 'taken'"})), document.title)`); title == "taken" {
		t.Error("the policy lets an inline script run")
	}
}

// keyboard goes through every page without the mouse.
func (b *browser) keyboard() {
	b.visit("/ui/?q=order&deleted=true")
	b.tabTo(".skip")
	b.run(chromedp.KeyEvent(kb.Enter + kb.Tab))
	if name := b.eval("document.activeElement.name"); name != "q" {
		b.Fatalf("after the skip link the focus is on %q, want the search field", name)
	}
	b.run(chromedp.KeyEvent("paid"))
	b.enter()
	b.tabTo("tbody a")
	b.enter()
	b.want("h1", "order.paid version 2")

	b.tabTo(`main a[href^="compare"]`)
	b.enter()
	b.want(".cards", `"amount":0`)
	b.want(".diff del", `"minimum": 0`)
	b.look("compare")

	b.tabTo(`a[href^="check"]`)
	b.enter()
	b.tabTo("[name=schema]")
	b.paste(strings.Replace(b.eval("document.activeElement.value"), `"integer"`, `"string"`, 1))
	b.tabTo("button")
	b.enter()
	b.want("#result:target", "Would be refused")
	b.want("#result", "Witness")
	b.look("check")

	b.visit("/ui/event?subject=order.paid")
	b.tabTo("[name=event]")
	b.paste("{\n  \"order_id\": 48213,\n  \"amount\": 4599,\n  \"method\": \"cash\"\n}")
	b.tabTo("button")
	b.enter()
	b.want("#result:target", "Line 2, column 15")
	b.want("mark", "48213")
	b.look("event")
}

// hostileText follows the link of each odd name.
func (b *browser) hostileText() {
	b.visit("/ui/?q=odd")
	b.look("subjects")
	const injected = `document.querySelectorAll("img, script").length`
	var shown []string
	for link := range strings.FieldsSeq(b.eval(`Array.from(document.querySelectorAll("tbody a"), (a) => a.href).join(" ")`)) {
		b.run(chromedp.Navigate(link))
		shown = append(shown, b.eval(`document.querySelector("h1 bdi").textContent + (`+injected+` || "")`))
	}
	if slices.Sort(shown); !slices.Equal(shown, slices.Sorted(slices.Values(hostileNames()))) {
		b.Errorf("the links lead to %q", shown)
	}
	name := hostileNames()[0]
	b.visit("/ui/check?subject=" + url.QueryEscape(name))
	if got := b.eval(`document.forms[0].subject.value + ` + injected); got != name+"0" {
		b.Errorf("the form holds %q", got)
	}
}
