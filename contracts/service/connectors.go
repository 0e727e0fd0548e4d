package service

import (
	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/rfc/debezium"
)

// loadConnectors reads each file that a publication names once.
func (s *Service) loadConnectors() error {
	files := map[string][]*debezium.Connector{}
	hidden.Of(s).Connectors = files
	for i, p := range s.Spec.Publishes {
		if _, seen := files[p.Connector]; seen || p.Connector == "" {
			continue
		}
		files[p.Connector] = nil
		text, err := s.read(p.Connector, "spec", "publishes", i, "connector")
		if err != nil {
			return err
		}
		if text != nil {
			files[p.Connector], err = debezium.Parse(s.resolve(p.Connector), text)
			s.unreadable(err)
		}
	}
	return nil
}
