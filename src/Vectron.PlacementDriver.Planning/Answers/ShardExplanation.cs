using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>An explanation of a shard's placement.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="Revision">The revision of the state that is explained.</param>
/// <param name="Sentences">Where the shard is and why, which workers serve it, and what it is waiting for.</param>
/// <param name="Decisions">Each decider's verdict on the candidate worker; empty if no candidate was evaluated.</param>
public sealed record ShardExplanation(
    ulong ShardId, long Revision, ImmutableArray<string> Sentences, ImmutableArray<Decision> Decisions)
{
    /// <summary>Why the shard cannot get its move until an operator acts; null if that is not so.</summary>
    public string? OperatorObstacle { get; init; }

    /// <summary>The commands in the sentences that say why the shard waits.</summary>
    public ImmutableArray<string> Commands { get; init; } = [];
}
