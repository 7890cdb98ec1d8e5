using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>
/// One rule for placing a replica on a worker. A decider has no side effects, so it gives the same answer for creating
/// a collection, planning a move and explaining a placement.
/// </summary>
public interface IDecider
{
    /// <summary>The decider's name. Never change it, because operators search for it.</summary>
    string Name { get; }

    /// <summary>A short description of the rejected workers. It follows a count, as in "3 joining".</summary>
    CodedMessage Short { get; }

    /// <summary>Answers the question. Must not allocate.</summary>
    Verdict Evaluate(in PlacementQuestion question);

    /// <summary>Explains the answer in one sentence.</summary>
    CodedMessage Explain(in PlacementQuestion question);
}
