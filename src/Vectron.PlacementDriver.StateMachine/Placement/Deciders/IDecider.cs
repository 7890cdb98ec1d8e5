using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>
/// One rule for placing a replica on a worker. A decider has no side effects, so it gives the same verdict when
/// creating a collection, planning a move and explaining a placement.
/// </summary>
internal interface IDecider
{
    /// <summary>The decider's name. Never change it, because operators search for it.</summary>
    string Name { get; }

    /// <summary>Why workers are rejected, in a few words. It is printed after a count, as in "3 joining".</summary>
    CodedMessage ShortReason { get; }

    /// <summary>Decides whether the worker may get the replica. Must not allocate.</summary>
    Verdict Evaluate(in PlacementRequest request);

    /// <summary>Explains the verdict in one sentence.</summary>
    CodedMessage Explain(in PlacementRequest request);
}
