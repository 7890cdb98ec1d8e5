using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>A split or merge that a planner wants to start, with the epochs that the plan is based on.</summary>
/// <param name="Kind">Split or merge.</param>
/// <param name="Origins">One shard to split, or two neighbours to merge, in order of their key ranges.</param>
/// <param name="Epochs">The origins' epochs in the state that the plan is based on.</param>
/// <param name="HostsOfId">The id of the origin shard whose workers will host the new shards.</param>
/// <param name="Reason">The planner's reason, for operators.</param>
public sealed record ReshapeStart(
    ReshapeKind Kind, ImmutableArray<ulong> Origins, ImmutableArray<ulong> Epochs, ulong HostsOfId, CodedMessage Reason);
