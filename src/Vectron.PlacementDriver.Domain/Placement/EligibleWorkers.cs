using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>The workers that may get a replica, and the number of rejected workers by reason.</summary>
internal sealed class EligibleWorkers
{
    private readonly SortedDictionary<MessageCode, int> refusals = [];

    private EligibleWorkers(IPlacementState state, ulong exceptId)
    {
        var context = new PlacementContext(state);
        var eligible = ImmutableArray.CreateBuilder<Worker>();
        foreach (var worker in state.AllWorkers)
        {
            if (worker.Id == exceptId)
            {
                continue;
            }

            if (DeciderChain.FindRefusal(new PlacementQuestion(context, worker)) is { } refusal)
            {
                refusals[CodeOf(refusal)] = refusals.GetValueOrDefault(CodeOf(refusal)) + 1;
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
    /// <param name="exceptId">A worker to ignore; 0 for none.</param>
    public static EligibleWorkers Of(IPlacementState state, ulong exceptId = 0) => new(state, exceptId);

    /// <summary>Explains why the other workers are not eligible.</summary>
    public MessageArgument ExplainIneligible() => Workers.IsEmpty && refusals.Count == 0
        ? MessageCode.NoWorkerRegistered.With()
        : ImmutableArray.CreateRange(DeciderChain.WorkerDeciders.RemoveAll(IsUnusedNewerReason), decider =>
            (MessageArgument)MessageCode.ListItemWithCount.With(refusals.GetValueOrDefault(CodeOf(decider)), decider.Short));

    // At the first feature level, this message is stored in the state and must not change. So a reason that was added
    // later is listed only if it applies.
    private bool IsUnusedNewerReason(IDecider decider) => decider is ServingDecider && !refusals.ContainsKey(CodeOf(decider));

    private static MessageCode CodeOf(IDecider decider) => decider.Short.Code!.Value;
}
