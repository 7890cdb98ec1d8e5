using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>What <c>repair</c> would do with one shard.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="Collection">The shard's collection.</param>
public sealed record PlannedRepair(ulong ShardId, string Collection)
{
    /// <summary>The worker whose copy is given up; null if none was chosen.</summary>
    public ulong? WorkerId { get; init; }

    /// <summary>Why the shard is not repaired; null if it is.</summary>
    public string? Refusal { get; init; }

    /// <summary>What the driver does for the shard, if it needs no request; otherwise null.</summary>
    public string? Progress { get; init; }

    /// <summary>Whether the copy is removed before the shard gets a new one.</summary>
    public bool RemovesFirst { get; init; }

    /// <summary>What is wrong with the copy, such as "lacks 3 of 200 sampled vectors".</summary>
    public string? Damage { get; init; }

    /// <summary>The sampled vectors that only this copy holds, or that have another value there.</summary>
    public ImmutableArray<string> IdsAtRisk { get; init; } = [];

    /// <summary>Whether this or an earlier scrub has seen the copy hold something that the others do not.</summary>
    public bool MayLoseWrites { get; init; }

    /// <summary>The request for the driver; null for none. Beside a refusal, it only accepts the loss.</summary>
    internal CopyToRepair? Request { get; init; }

    /// <summary>Describes the repair, and what it would lose.</summary>
    public string Describe()
    {
        if (Request is { OnlyAcceptLoss: true })
        {
            return $"Shard {ShardId} is not repaired now: {Refusal}. But the copy on worker {WorkerId} is given up, "
                + $"so a drain or the replacement of that worker may erase it. {DescribeLoss()}";
        }

        if (Refusal is not null && Damage is null)
        {
            return $"Shard {ShardId} is not repaired: {Refusal}.";
        }

        if (Progress is not null)
        {
            return MayLoseWrites
                ? $"{Progress} {DescribeLoss()} To stop that, run 'vectron-pd moves cancel {ShardId}', "
                    + "and 'vectron-pd scrub' without --dry-run."
                : Progress;
        }

        var finding = $"Shard {ShardId} of '{VisibleText.Of(Collection)}': the copy on worker {WorkerId} {Damage}.";
        if (Refusal is not null)
        {
            return $"{finding} It is not replaced, because {Refusal}. {DescribeLoss()}";
        }

        var way = RemovesFirst ? "is removed first, and the shard is then filled up" : "is replaced by a move";
        return $"{finding} It {way}. {DescribeLoss()}";
    }

    private string DescribeLoss() => this switch
    {
        { IdsAtRisk: [var id, ..] } => $"That LOSES its version of {Plural.Of(IdsAtRisk.Length, "sampled vector")}, "
            + $"such as '{VisibleText.Of(id)}'. If the other copies have lost these writes, they are gone.",
        { MayLoseWrites: true } =>
            "An earlier scrub did not rule out that it holds writes that the others lack. Those would be LOST.",
        _ => "The sample shows nothing that only this copy holds.",
    };
}
