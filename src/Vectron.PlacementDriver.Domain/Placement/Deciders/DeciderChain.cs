using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>The single chain of deciders, used for creation, repair, drain, balancing, dry runs and explanations.</summary>
public static class DeciderChain
{
    /// <summary>Deciders that look only at the worker, in the order in which they are asked.</summary>
    public static ImmutableArray<IDecider> WorkerDeciders { get; } =
    [
        new JoinedDecider(),
        new AliveDecider(),
        new ServingDecider(),
        new DrainOrMaintenanceDecider(),
        new RoleDecider(),
        new ForeignDiskDecider(),
        new DiskDecider(),
    ];

    /// <summary>Deciders that look at the worker and the shard, in the order in which they are asked.</summary>
    public static ImmutableArray<IDecider> ShardDeciders { get; } =
    [
        new MemberDecider(),
        new FormerMemberDecider(),
        new ProtocolDecider(),
        new CopyDecider(),
        new FailedStartDecider(),
        new SteadyDecider(),
        new RulesDecider(),
        new SpreadDecider(),
        new SpareDecider(),
        new ListDecider(),
        new DiskSpaceDecider(),
        new MoveLimitDecider(),
    ];

    /// <summary>The verdict of the worker deciders: the first objection, or Yes.</summary>
    public static Verdict EvaluateWorker(in PlacementQuestion question) => Evaluate(WorkerDeciders, question);

    /// <summary>The verdict of the shard deciders: the first objection, or Yes.</summary>
    public static Verdict EvaluateShard(in PlacementQuestion question) => Evaluate(ShardDeciders, question);

    /// <summary>The verdict of the whole chain: the first objection, or Yes.</summary>
    public static Verdict Evaluate(in PlacementQuestion question)
    {
        var verdict = EvaluateWorker(question);
        return verdict == Verdict.Yes && question.Shard is not null ? EvaluateShard(question) : verdict;
    }

    /// <summary>The first decider that objects; null when none does.</summary>
    public static IDecider? FindRefusal(in PlacementQuestion question) =>
        FindRefusal(WorkerDeciders, question)
        ?? (question.Shard is null ? null : FindRefusal(ShardDeciders, question));

    /// <summary>Returns the answer of every decider, with its reason.</summary>
    public static ImmutableArray<Decision> Explain(in PlacementQuestion question)
    {
        var decisions = ImmutableArray.CreateBuilder<Decision>();
        foreach (var decider in question.Shard is null ? WorkerDeciders : WorkerDeciders.AddRange(ShardDeciders))
        {
            decisions.Add(new Decision(decider.Name, decider.Evaluate(question), decider.Explain(question)));
        }

        return decisions.ToImmutable();
    }

    private static Verdict Evaluate(ImmutableArray<IDecider> deciders, in PlacementQuestion question) =>
        FindRefusal(deciders, question)?.Evaluate(question) ?? Verdict.Yes;

    private static IDecider? FindRefusal(ImmutableArray<IDecider> deciders, in PlacementQuestion question)
    {
        foreach (var decider in deciders)
        {
            if (decider.Evaluate(question) != Verdict.Yes)
            {
                return decider;
            }
        }

        return null;
    }
}
