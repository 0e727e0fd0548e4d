package failover

// [envelope.Checker.Compare] knows a record by one number, its line. In a side's joined
// stream, the low laneBits of that number count within the lane, and the rest name the lane.
const laneBits = 44

func joinedLine(lane, line int) int { return int(int64(lane)<<laneBits) + line }

func laneOf(joined int) int { return int(int64(joined) >> laneBits) }

func lineInLane(joined int) int { return int(int64(joined) & (1<<laneBits - 1)) }
