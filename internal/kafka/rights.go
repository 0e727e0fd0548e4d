package kafka

import (
	"context"
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// CheckWrite fails if the brokers say that a topic is missing, or that the user may not write to it.
func (c *Client) CheckWrite(ctx context.Context, topic string) error {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{{Topic: &topic}}
	request.IncludeTopicAuthorizedOperations = true
	response, err := request.RequestWith(ctx, c.ask)
	if err != nil {
		return c.explain(ctx, "read metadata of "+topic, err)
	}
	for _, t := range response.Topics {
		if t.ErrorCode == kerr.UnknownTopicOrPartition.Code || t.ErrorCode == kerr.InvalidTopicException.Code {
			return c.explain(ctx, "write to "+topic, kerr.UnknownTopicOrPartition)
		}
		isListed := t.ErrorCode == 0 && t.AuthorizedOperations > 0
		lacksWrite := isListed && t.AuthorizedOperations&(1<<kmsg.ACLOperationWrite) == 0
		if lacksWrite || t.ErrorCode == kerr.TopicAuthorizationFailed.Code {
			return &Error{"write to " + topic + ": permission denied", "grant Write on the topic", kerr.TopicAuthorizationFailed}
		}
	}
	return nil
}

// CheckTransactionalID fails if the user may not describe the id, which the right to write implies.
// Taking the id would prove more, but would fence its owner.
func (c *Client) CheckTransactionalID(ctx context.Context, id string) error {
	const ofTransactions = 1
	request := kmsg.NewPtrFindCoordinatorRequest()
	request.CoordinatorType, request.CoordinatorKey = ofTransactions, id
	response, err := request.RequestWith(ctx, c.ask)
	if err == nil {
		err = kerr.ErrorForCode(response.ErrorCode)
	}
	switch {
	case errors.Is(err, kerr.TransactionalIDAuthorizationFailed):
		return &Error{"permission denied for the transactional id " + id, "grant Write and Describe on that id, or on its prefix", err}
	case err == nil || kerr.IsRetriable(err): // a cluster has no coordinator before its first transaction
		return nil
	}
	return c.explain(ctx, "find the coordinator of "+id, err)
}
