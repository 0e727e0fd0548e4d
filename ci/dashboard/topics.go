package dashboard

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/consumergroups"
	"github.com/evctl/evctl/internal/output/escape"
)

// A flow is the picture of one topic between its producers and its consumers. A service
// appears once for each of its topics, so no arrows cross in a fleet of any size.
type flow struct {
	Topic, Description string
	Height             int
	Boxes              []flowBox
	Arrows             []string // SVG paths
}

// A flowBox is a service or a topic. X and Y are the middle of its left edge.
type flowBox struct {
	Name, Class string
	X, Y, Width int
}

// The layout of a flow, in the units of its picture.
const (
	flowRow      = 28
	serviceWidth = 170
	topicWidth   = 270
	arrowWidth   = 30
	letterWidth  = 7
)

// Flows returns a picture for each topic, by name.
func (p page) Flows() (flows []flow) {
	producers, consumers := map[string][]string{}, map[string][]string{}
	for _, s := range p.Services {
		for _, topic := range s.Publishes {
			producers[topic] = append(producers[topic], s.Name)
		}
		for _, topic := range s.Consumes {
			consumers[topic] = append(consumers[topic], s.Name)
		}
	}
	for _, c := range p.Consumers { // these include the last known ones of a repository that cannot be read
		if c.Topic != "" && !slices.Contains(consumers[c.Topic], c.Service) {
			consumers[c.Topic] = append(consumers[c.Topic], c.Service)
		}
	}
	groups := p.undeclaredGroups()
	topics := slices.Collect(maps.Keys(groups))
	topics = slices.AppendSeq(topics, maps.Keys(producers))
	topics = slices.AppendSeq(topics, maps.Keys(consumers))
	slices.Sort(topics)
	for _, topic := range slices.Compact(topics) {
		flows = append(flows, newFlow(topic, producers[topic], consumers[topic], groups[topic]))
	}
	return flows
}

func newFlow(topic string, producers, consumers []string, groups []consumergroups.Group) flow {
	names := func(services []string) string { return or(strings.Join(services, ", "), "none declared") }
	f := flow{Topic: topic, Height: flowRow * max(len(producers), len(consumers)+len(groups))}
	f.Description = fmt.Sprintf("Producers: %s. Consumers: %s.", names(producers), names(consumers))
	if len(groups) > 0 {
		f.Description += " Not declared: " + consumergroups.Describe(groups) + "."
	}
	middle := flowBox{topic, "topic", serviceWidth + arrowWidth, f.Height / 2, topicWidth}
	f.Boxes = []flowBox{middle}
	for _, box := range boxColumn(producers, nil, 0, middle.Y) {
		f.Boxes = append(f.Boxes, box)
		f.Arrows = append(f.Arrows, arrow(box, middle))
	}
	for _, box := range boxColumn(consumers, groups, middle.X+topicWidth+arrowWidth, middle.Y) {
		f.Boxes = append(f.Boxes, box)
		f.Arrows = append(f.Arrows, arrow(middle, box))
	}
	return f
}

// boxColumn returns the boxes of services and consumer groups, centred on y.
func boxColumn(services []string, groups []consumergroups.Group, x, y int) (boxes []flowBox) {
	for _, name := range services {
		boxes = append(boxes, flowBox{Name: name, Class: "service"})
	}
	for _, g := range groups {
		boxes = append(boxes, flowBox{Name: escape.Line(g.Name), Class: "absent"})
	}
	if len(boxes) == 0 {
		boxes = []flowBox{{Name: "none declared", Class: "absent"}}
	}
	top := y - (len(boxes)-1)*flowRow/2
	for i := range boxes {
		boxes[i].X, boxes[i].Y, boxes[i].Width = x, top+i*flowRow, serviceWidth
	}
	return boxes
}

// arrow returns a curve between two boxes, with a head.
func arrow(from, to flowBox) string {
	bend := to.X - arrowWidth/2
	return fmt.Sprintf("M%d %dC%d %d %d %d %d %dh6m-5 -3l5 3l-5 3", from.X+from.Width, from.Y, bend, from.Y, bend, to.Y, to.X-6, to.Y)
}

// Label returns the name, without its middle if the box is too narrow.
func (b flowBox) Label() string {
	letters, room := []rune(b.Name), b.Width/letterWidth-1
	if len(letters) <= room {
		return b.Name
	}
	return string(letters[:room/2]) + "…" + string(letters[len(letters)-room/2:])
}
