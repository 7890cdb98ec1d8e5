using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Access;

/// <summary>
/// Takes over revocations and admissions that a node has found in a backup. Otherwise a revoked operator would have
/// all rights after the state was lost, or was reset to an older one.
/// </summary>
/// <param name="BackupFile">The name of the file.</param>
/// <param name="Revocations">At most <see cref="MaxCount"/> of its entries.</param>
public sealed record AdoptRevocations(string BackupFile, ImmutableArray<Revocation> Revocations) : Command
{
    /// <summary>The most entries in one command.</summary>
    public const int MaxCount = 500;

    // Holds the longest name of a file, even if all its characters are escaped.
    private const int MaxFileBytes = 2_048;

    /// <inheritdoc/>
    public override string? Validate()
    {
        if (Revocations.IsDefaultOrEmpty || Revocations.Length > MaxCount || Revocations.Contains(null!))
        {
            return $"revocations must have 1 to {MaxCount} entries";
        }

        return TextRule.ValidateRequired("backup_file", BackupFile, MaxFileBytes) ?? Revocations
            .Select(entry => TextRule.ValidateRequired("name", entry.Name, RevocationList.MaxNameBytes))
            .FirstOrDefault(error => error is not null);
    }

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level13.LastingRevocations;

    /// <inheritdoc/>
    public override int EstimateBytes() =>
        base.EstimateBytes() + MaxFileBytes + Revocations.Sum(entry => base.EstimateBytes() + entry.Name.Length);

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var news = Revocations.RemoveAll(entry => !RevocationList.IsNews(draft.Revocations, entry));
        if (news.IsEmpty)
        {
            return CommandOutcome.Accepted();
        }

        draft.Merge([.. news.Select(entry => entry with { BackupFile = BackupFile })]);
        draft.AddHistoryEntry(HistorySubject.Cluster, MessageCode.RevocationsAdopted.With(BackupFile, news.Length));
        return CommandOutcome.Accepted();
    }
}
