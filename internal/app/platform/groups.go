package platform

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/topics"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/consumergroups"
	"github.com/evctl/evctl/internal/kafka"
)

// BrokerTimeout is the default time limit for reading all consumer groups.
const BrokerTimeout = 2 * time.Minute

// A Cluster is the Kafka cluster of the fleet. Only the platform group's files and the
// environment say where it is and how to log in.
type Cluster struct {
	brokers []string
	policy  *config.Config
}

// ReadCluster reads the brokers from the list in a folder, and the settings under kafka from the policy file.
func ReadCluster(dir, policyFile string) (Cluster, error) {
	list, err := readList(dir)
	if err != nil || len(list.Brokers) == 0 {
		return Cluster{}, err
	}
	for i, broker := range list.Brokers {
		if !isHostAndPort(broker) { // the text may hold a password
			return Cluster{}, usage.Wrap(fmt.Errorf("%s: broker %d is not HOST:PORT", ListFile, i+1), "TLS and SASL go under kafka in "+PolicyFile)
		}
	}
	text, err := os.ReadFile(policyFile)
	if err != nil {
		return Cluster{}, usage.Wrap(err, "")
	}
	policy, err := config.Parse(filepath.Base(policyFile), text)
	if err != nil {
		return Cluster{}, err
	}
	policy.Root = filepath.Dir(policyFile)
	return Cluster{list.Brokers, policy}, nil
}

func isHostAndPort(address string) bool {
	host, port, _ := net.SplitHostPort(address)
	_, err := strconv.ParseUint(port, 10, 16)
	return err == nil && host != "" && !strings.ContainsAny(host, "@/, ")
}

// Groups returns the consumer groups of a day, or an empty list if there are no brokers.
// With an error it returns the last list, marked as unanswered.
func (c Cluster) Groups(ctx context.Context, last consumergroups.List, day string, limit time.Duration) (consumergroups.List, error) {
	if len(c.brokers) == 0 {
		return consumergroups.List{}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	next, err := c.update(ctx, last, day)
	if err == nil {
		return next, nil
	}
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		message := fmt.Sprintf("the brokers did not return the consumer groups within %s", limit)
		err = &kafka.Error{Message: message, Hint: "check brokers in " + ListFile + ", or raise --broker-timeout"}
	}
	last.Unanswered = true
	return last, err
}

func (c Cluster) update(ctx context.Context, last consumergroups.List, day string) (consumergroups.List, error) {
	client, err := topics.Topic{Brokers: c.brokers, Environ: os.Getenv}.Dial(c.policy)
	if err != nil {
		return last, usage.Wrap(errors.New(err.Error()), "see kafka in "+PolicyFile+" and EVCTL_KAFKA_… in the job's environment")
	}
	defer client.Close()
	known := slices.Clone(last.Denied)
	for _, g := range last.Groups {
		known = append(known, g.Name)
	}
	read, denied, err := client.Groups(ctx, known)
	if failed, ok := errors.AsType[*kafka.Error](err); ok {
		failed.Hint = strings.ReplaceAll(failed.Hint, "evctl.yaml", PolicyFile)
	}
	return consumergroups.Updated(last, day, read, denied), err
}
