using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>The workers that may get a replica. Also counts how many workers were rejected for each reason.</summary>
internal sealed class EligibleWorkers
{
    private readonly SortedDictionary<MessageCode, int> rejectionCounts = [];

    private EligibleWorkers(IPlacementState state, IEnumerable<Worker> workers)
    {
        var context = new PlacementContext(state);
        var eligible = ImmutableArray.CreateBuilder<Worker>();
        foreach (var worker in workers)
        {
            if (DeciderChain.FindObjectingDecider(new PlacementRequest(context, worker)) is { } objectingDecider)
            {
                var reason = GetReasonCode(objectingDecider);
                rejectionCounts[reason] = rejectionCounts.GetValueOrDefault(reason) + 1;
            }
            else
            {
                eligible.Add(worker);
            }
        }

        Workers = eligible.ToImmutable();
    }

    /// <summary>The eligible workers, in order of their ids.</summary>
    public ImmutableArray<Worker> Workers { get; }

    /// <summary>Finds the workers that may get a replica.</summary>
    /// <param name="state">The state.</param>
    /// <param name="excludedWorkerId">A worker to ignore; 0 for none.</param>
    public static EligibleWorkers Of(IPlacementState state, ulong excludedWorkerId = 0) =>
        new(state, state.AllWorkers.Where(worker => worker.Id != excludedWorkerId));

    /// <summary>Finds those among some workers that may get a replica.</summary>
    public static EligibleWorkers Of(IPlacementState state, IEnumerable<Worker> workers) => new(state, workers);

    /// <summary>Explains why the rejected workers are not eligible.</summary>
    public MessageArgument ExplainIneligible()
    {
        if (Workers.IsEmpty && rejectionCounts.Count == 0)
        {
            return MessageCode.NoWorkerRegistered.With();
        }

        var listedDeciders = DeciderChain.WorkerDeciders.RemoveAll(ShouldOmitReason);
        return ImmutableArray.CreateRange(listedDeciders, DescribeRejections);
    }

    // Returns one item of the explanation, such as "3 joining".
    private MessageArgument DescribeRejections(IDecider decider) =>
        MessageCode.ListItemWithCount.With(CountRejectedBy(decider), decider.ShortReason);

    // At the first feature level, the text of ExplainIneligible is stored in the state and must not change.
    // The "serving" decider was added later, so its reason is listed only if it rejected a worker.
    private bool ShouldOmitReason(IDecider decider) =>
        decider == WorkerDecider.Serving && CountRejectedBy(decider) == 0;

    private int CountRejectedBy(IDecider decider) => rejectionCounts.GetValueOrDefault(GetReasonCode(decider));

    private static MessageCode GetReasonCode(IDecider decider) => decider.ShortReason.Code!.Value;
}
