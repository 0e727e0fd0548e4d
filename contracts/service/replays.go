package service

import (
	"errors"
	"io/fs"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/rfc/input"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// UsesLive reports whether the service publishes to a topic, or reads it other than as a replay.
func (c *Contract) UsesLive(topic string) bool {
	return slices.ContainsFunc(c.Spec.Publishes, func(p Publication) bool { return p.Topic == topic }) ||
		slices.ContainsFunc(c.Spec.Consumes, func(s Subscription) bool {
			return s.Topic == topic && (!s.Replays || !strings.HasPrefix(topic, input.ReplayPrefix))
		})
}

// loadReplays reads the organisation's replay requests, once for all services.
func (s *Service) loadReplays() error {
	if s.Org == nil {
		return nil
	}
	run := hidden.Of(s.Org)
	s.Files = append(s.Files, run.ReplayFiles...)
	for _, file := range run.ReplayFiles[len(run.Replays):] {
		request, err := readReplay(s.fsys, file)
		var wrong *yamldoc.Error
		if err != nil && !errors.As(err, &wrong) {
			return err
		}
		request.Position, request.Err = evctl.Position{File: file, Line: 1, Column: 1}, err
		run.Replays = append(run.Replays, request)
	}
	for _, request := range run.Replays {
		s.unreadable(request.Err)
	}
	return nil
}

func readReplay(fsys fs.FS, file string) (input.ReplayRequest, error) {
	docs, err := readDocuments(fsys, file)
	if err != nil {
		return input.ReplayRequest{}, err
	}
	if len(docs) != 1 || docs[0].Root().Get("source", "topic").Text() == "" {
		return input.ReplayRequest{}, errorAtStart(file, "want one replay request, with source.topic and target_topic")
	}
	var r settingReader
	root := docs[0].Root()
	target := root.Get("target_topic")
	request := input.ReplayRequest{
		Source: root.Get("source", "topic").Text(), Target: setting(target, target.Text()),
		Rate: r.number(root.Get("max_events_per_second")), HonorsQuarantine: r.flag(root.Get("honor_quarantine_list")),
	}
	return request, r.err
}
