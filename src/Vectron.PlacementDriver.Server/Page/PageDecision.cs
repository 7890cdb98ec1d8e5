using Vectron.PlacementDriver.StateMachine.Placement.Deciders;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>One decider's verdict on placing a shard's replica on a worker, as the page shows it.</summary>
/// <param name="Decider">The decider's name.</param>
/// <param name="Verdict"><c>yes</c>, <c>throttle</c> or <c>no</c>.</param>
/// <param name="Sentence">The reason for the verdict.</param>
internal sealed record PageDecision(string Decider, string Verdict, string Sentence)
{
    /// <summary>Describes a decision.</summary>
    public static PageDecision Of(Decision decision) => new(
        decision.Decider, decision.Verdict.ToString().ToLowerInvariant(), decision.Reason);
}
