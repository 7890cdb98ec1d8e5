using System.Collections.Immutable;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>The single chain of deciders, used for creation, repair, drain, balancing, dry runs and explanations.</summary>
internal static class DeciderChain
{
    /// <summary>Deciders that look only at the worker, in evaluation order.</summary>
    public static ImmutableArray<IDecider> WorkerDeciders { get; } =
    [
        WorkerDecider.Joined,
        WorkerDecider.Alive,
        WorkerDecider.Serving,
        WorkerDecider.Staying,
        WorkerDecider.Role,
        WorkerDecider.History,
        WorkerDecider.Disk,
    ];

    /// <summary>Deciders that look at the worker and the shard, in evaluation order.</summary>
    public static ImmutableArray<IDecider> ShardDeciders { get; } =
    [
        new MemberDecider(),
        new FormerMemberDecider(),
        new ProtocolDecider(),
        new CopyDecider(),
        new SplitLogDecider(),
        new VerifiedGroupDecider(),
        new FailedStartDecider(),
        new FrequentRestartDecider(),
        new CollectionRulesDecider(),
        new SpreadDecider(),
        new SpareWorkerDecider(),
        new AssignmentListSizeDecider(),
        new DiskSpaceDecider(),
        new MoveLimitDecider(),
    ];

    /// <summary>The verdict of the worker deciders: the first objection, or Yes.</summary>
    public static Verdict EvaluateWorker(in PlacementRequest request) => Evaluate(WorkerDeciders, request);

    /// <summary>The verdict of the shard deciders: the first objection, or Yes.</summary>
    public static Verdict EvaluateShard(in PlacementRequest request) => Evaluate(ShardDeciders, request);

    /// <summary>
    /// The verdict of the whole chain: the first No or Throttle, or else Yes. A request without a shard goes only to
    /// the worker deciders.
    /// </summary>
    public static Verdict Evaluate(in PlacementRequest request)
    {
        var verdict = EvaluateWorker(request);
        if (verdict != Verdict.Yes || request.Shard is null)
        {
            return verdict;
        }

        return EvaluateShard(request);
    }

    /// <summary>The first decider that objects; null when none does.</summary>
    public static IDecider? FindObjectingDecider(in PlacementRequest request)
    {
        if (FindObjectingDecider(WorkerDeciders, request) is { } decider)
        {
            return decider;
        }

        return request.Shard is null ? null : FindObjectingDecider(ShardDeciders, request);
    }

    /// <summary>Returns the verdict of every decider, with its reason.</summary>
    public static ImmutableArray<Decision> Explain(in PlacementRequest request)
    {
        var deciders = request.Shard is null ? WorkerDeciders : WorkerDeciders.AddRange(ShardDeciders);
        var decisions = ImmutableArray.CreateBuilder<Decision>();
        foreach (var decider in deciders)
        {
            decisions.Add(new Decision(decider.Name, decider.Evaluate(request), decider.Explain(request)));
        }

        return decisions.ToImmutable();
    }

    private static Verdict Evaluate(ImmutableArray<IDecider> deciders, in PlacementRequest request)
    {
        var objectingDecider = FindObjectingDecider(deciders, request);
        return objectingDecider is null ? Verdict.Yes : objectingDecider.Evaluate(request);
    }

    private static IDecider? FindObjectingDecider(ImmutableArray<IDecider> deciders, in PlacementRequest request)
    {
        foreach (var decider in deciders)
        {
            if (decider.Evaluate(request) != Verdict.Yes)
            {
                return decider;
            }
        }

        return null;
    }
}
