using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Serialization;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>
/// Adds the next part of a backup that is being restored. Sending the same part again changes nothing. Rejected with
/// <see cref="RejectionReason.FailedPrecondition"/> if the restore is not in progress or the part is out of order.
/// Rejected with <see cref="RejectionReason.LimitReached"/> if the backup would exceed
/// <see cref="RestoreRule.MaxBytes"/> or <see cref="RestoreRule.MaxParts"/>.
/// </summary>
/// <param name="RestoreId">The id that <see cref="BeginRestore"/> returned.</param>
/// <param name="Number">The part's number, from 0.</param>
/// <param name="Data">A piece of the gzip-compressed file, 1 to <see cref="RestoreRule.MaxPartBytes"/> bytes.</param>
public sealed record AddRestorePart(
    ulong RestoreId,
    int Number,
    [property: JsonConverter(typeof(Base64BytesConverter))] ImmutableArray<byte> Data) : Command
{
    /// <inheritdoc/>
    /// <remarks>Base64 takes 4 characters for every 3 bytes.</remarks>
    public override int EstimateBytes() => base.EstimateBytes() + (Data.Length / 3 * 4);

    /// <inheritdoc/>
    public override string? Validate()
    {
        var length = Data.IsDefault ? 0 : Data.Length;
        if (length is 0 or > RestoreRule.MaxPartBytes)
        {
            return string.Create(
                CultureInfo.InvariantCulture, $"data of {length} bytes must be 1 to {RestoreRule.MaxPartBytes} bytes");
        }

        return null;
    }

    /// <inheritdoc/>
    public override bool IsLowPriority() => true;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (RestoreRule.RejectUnlessInProgress(draft.IncomingBackup, RestoreId) is { } refusal)
        {
            return refusal;
        }

        var incoming = draft.IncomingBackup!;
        var hasPartWithNumber = Number >= 0 && Number < incoming.Parts.Length;
        var isRepeated = hasPartWithNumber && incoming.Parts[Number].AsSpan().SequenceEqual(Data.AsSpan());
        if (isRepeated)
        {
            return CommandOutcome.Accepted(RestoreId);
        }

        if (Number != incoming.Parts.Length)
        {
            // The part is out of order.
            return CommandOutcome.Rejected(
                RejectionReason.FailedPrecondition,
                MessageCode.RestorePartNotDue.With(Number, incoming.Parts.Length));
        }

        if (incoming.TotalBytes + Data.Length > RestoreRule.MaxBytes || incoming.Parts.Length >= RestoreRule.MaxParts)
        {
            return CommandOutcome.Rejected(
                RejectionReason.LimitReached,
                MessageCode.BackupTooLarge.With(RestoreRule.MaxBytes, RestoreRule.MaxParts));
        }

        draft.SetIncomingBackup(incoming.WithPart(Data));
        return CommandOutcome.Accepted(RestoreId);
    }
}
