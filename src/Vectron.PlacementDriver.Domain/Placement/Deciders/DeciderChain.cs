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
        new StayingDecider(),
        new RoleDecider(),
        new HistoryDecider(),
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
    public static Verdict JudgeWorker(in PlacementQuestion question) => Judge(WorkerDeciders, question);

    /// <summary>The verdict of the shard deciders: the first objection, or Yes.</summary>
    public static Verdict JudgeShard(in PlacementQuestion question) => Judge(ShardDeciders, question);

    /// <summary>The verdict of the whole chain: the first objection, or Yes.</summary>
    public static Verdict Judge(in PlacementQuestion question)
    {
        var verdict = JudgeWorker(question);
        return verdict == Verdict.Yes && question.Shard is not null ? JudgeShard(question) : verdict;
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
            decisions.Add(new Decision(decider.Name, decider.Judge(question), decider.Explain(question)));
        }

        return decisions.ToImmutable();
    }

    private static Verdict Judge(ImmutableArray<IDecider> deciders, in PlacementQuestion question) =>
        FindRefusal(deciders, question)?.Judge(question) ?? Verdict.Yes;

    private static IDecider? FindRefusal(ImmutableArray<IDecider> deciders, in PlacementQuestion question)
    {
        foreach (var decider in deciders)
        {
            if (decider.Judge(question) != Verdict.Yes)
            {
                return decider;
            }
        }

        return null;
    }
}
