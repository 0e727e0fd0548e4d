package consumers

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/consumergroups"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/text/projectname"
)

// MaxList bounds a list of consumers, in bytes.
const MaxList = 8 << 20

// TokenVariable names the environment variable with the bearer token for lists
// at an address.
const TokenVariable = "EVCTL_CONSUMERS_TOKEN"

// IsAddress reports whether a place under consumers is an address.
func IsAddress(place string) bool {
	return strings.HasPrefix(place, "https://") || strings.HasPrefix(place, "http://")
}

// A list is what evctl consumers, evctl report or evctl fleet run wrote as JSON.
type list struct {
	consumers []Consumer
	day       string   // of a report
	unread    []string // the repositories of which a report has only the last known consumers
	groups    consumergroups.List
}

// parseList ignores the members that it has no use for. The error is a *jsondoc.Error.
func parseList(file string, text []byte) (list, error) {
	doc, err := jsondoc.Parse(file, text)
	if err != nil {
		return list{}, err
	}
	l := lister{doc: doc}
	entries := cmp.Or(doc.Root.Get("consumers"), doc.Root.Get("repositories")) // a report omits an empty list
	if entries == nil || entries.Kind != jsondoc.Array {
		return list{}, l.wrong(doc.Root, "want the output of evctl consumers -f json, or the fleet.json of evctl fleet run")
	}
	out := list{day: doc.Root.TextOf("day")}
	for _, n := range doc.Root.ItemsOf("consumers") {
		c, err := l.consumer(n)
		if err != nil {
			return list{}, err
		}
		if !isTrue(n.Get("derived")) { // a copy would outlive its contract
			out.consumers = append(out.consumers, c)
		}
	}
	for _, n := range doc.Root.ItemsOf("repositories") {
		if isTrue(n.Get("consumersUnread")) {
			out.unread = append(out.unread, n.TextOf("name"))
		}
	}
	if n := doc.Root.Get("consumerGroups"); n != nil && json.Unmarshal(doc.Text[n.Start:n.End], &out.groups) != nil {
		return list{}, l.wrong(n, "invalid consumer groups: want those that evctl fleet run writes")
	}
	return out, nil
}

func isTrue(n *jsondoc.Node) bool { return n != nil && n.Bool }

// staleAfter is the age from which a report suggests that its nightly job has stopped.
const staleAfter = 7 * 24 * time.Hour

// notes says how current the list is.
func (l list) notes(place string, now time.Time) (notes []string) {
	if day, err := time.Parse(time.DateOnly, l.day); err == nil {
		note := fmt.Sprintf("the consumers in %s are as of %s", place, l.day)
		if now.Sub(day) > staleAfter {
			note += ", over a week ago: check the job that writes the list"
		}
		notes = append(notes, note)
	}
	if len(l.unread) > 0 {
		notes = append(notes, fmt.Sprintf("the fleet's job could not read %s: only the last known consumers count", strings.Join(l.unread, ", ")))
	}
	if warning := consumergroups.Warning(l.groups); warning != "" {
		notes = append(notes, warning)
	}
	return notes
}

type lister struct{ doc *jsondoc.Document }

func (l lister) wrong(n *jsondoc.Node, message string) error {
	return &jsondoc.Error{Position: l.doc.Position(n.Start, n.End), Message: message}
}

func (l lister) consumer(n *jsondoc.Node) (Consumer, error) {
	text := func(name string) string {
		if member := n.Get(name); member != nil && member.Kind == jsondoc.String {
			return member.Text
		}
		return ""
	}
	c := Consumer{Service: text("service"), Owner: text("owner"), Subject: text("subject"), Topic: text("topic"), Group: text("group"),
		Versions: []int{}, Listed: true, Position: l.doc.Position(n.Start, n.End)}
	if c.Service == "" || cmp.Or(c.Subject, c.Topic) == "" {
		return c, l.wrong(n, "a consumer must have a service and a subject or topic")
	}
	c.Subject = cmp.Or(text("eventType"), c.Subject) // each repository has its own subject for a type
	c.repository = text("repository")
	c.Replays = isTrue(n.Get("replays"))
	if n.Get("mismatches") != nil {
		c.Mismatches = []string{}
	}
	for _, message := range n.ItemsOf("mismatches") {
		c.Mismatches = append(c.Mismatches, message.Text)
	}
	if window := text("replayWindow"); window != "" && window != "unknown" {
		if err := c.Window.UnmarshalText([]byte(window)); err != nil {
			return c, l.wrong(n.Get("replayWindow"), err.Error())
		}
	}
	for _, field := range n.ItemsOf("reads") {
		if field.Kind != jsondoc.String || !strings.HasPrefix(field.Text, "/") {
			return c, l.wrong(field, "invalid field: want a JSON pointer")
		}
		c.Reads = append(c.Reads, field.Text)
	}
	for _, version := range n.ItemsOf("versions") {
		number, err := strconv.Atoi(version.Text)
		if err != nil || version.Kind != jsondoc.Number || number < 1 {
			return c, l.wrong(version, "invalid version: want a positive integer")
		}
		c.Versions = append(c.Versions, number)
	}
	return c, nil
}

// addList takes over the consumers of services that nothing has told of yet. Two teams may
// give their services one name, so a service with another owner or repository is another service.
func (d *Declared) addList(list []Consumer, isHere func(repository string) bool) {
	owners := map[string]string{}
	for _, c := range d.Consumers {
		owners[c.Service] = c.Owner
	}
	for _, c := range d.Contracts {
		owners[c.Metadata.Name] = c.Metadata.Owner
	}
	for _, c := range list {
		owner, known := owners[c.Service]
		hasOtherOwner := owner != "" && c.Owner != "" && owner != c.Owner
		if !known || hasOtherOwner {
			d.Consumers = append(d.Consumers, c)
		} else if i := slices.IndexFunc(d.Consumers, c.isSameDeclaration); i >= 0 {
			d.Consumers[i].Mismatches = c.Mismatches
		} else if c.repository != "" && !isHere(c.repository) {
			d.Consumers = append(d.Consumers, c)
		}
	}
}

// isNamed reports whether a report's name for a repository fits the one in a folder: its origin, or else its root.
func isNamed(ctx context.Context, folder, name string) bool {
	address := folder
	if repo, err := git.Open(ctx, folder, git.Offline); err == nil {
		defer repo.Close()
		address = cmp.Or(repo.Origin(ctx), repo.Root())
	}
	address = strings.ToLower(filepath.ToSlash(address))
	address = strings.TrimSuffix(strings.TrimRight(address, "/"), ".git")
	name = strings.ToLower(projectname.Repository(name))
	return strings.HasSuffix(address, "/"+name) || strings.HasSuffix(address, ":"+name)
}
