using System.Buffers;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>Reads and writes the JSON of log entries, forwarded proposals and their outcomes.</summary>
/// <remarks>
/// Checks the structure, not the meaning: rejecting overlong names or malformed addresses is left to the state machine.
/// Any proposal that was read successfully is safe to apply.
/// </remarks>
public static class CommandBatchCodec
{
    /// <summary>Writes a log entry.</summary>
    /// <param name="batch">The entry.</param>
    /// <param name="featureLevel">The cluster's feature level, which is also the format version.</param>
    /// <param name="output">Receives the bytes.</param>
    /// <exception cref="ArgumentException">The list of proposals is empty.</exception>
    public static void Write(CommandBatch batch, int featureLevel, IBufferWriter<byte> output)
    {
        RequireNotEmpty(batch.Proposals);
        var version = GetFormatVersion(batch.Proposals, featureLevel);
        Serialize(new BatchDocument(version, batch.UnixMs, batch.Proposals), DomainJson.Default.BatchDocument, output);
    }

    /// <summary>Reads a log entry.</summary>
    /// <exception cref="UnreadableStateException">The entry is corrupt or was written by a newer version.</exception>
    public static CommandBatch Read(in ReadOnlySequence<byte> utf8)
    {
        var document = VersionedJson.Read(utf8, DomainJson.Default.BatchDocument, "log entry", FeatureLevels.Newest);
        RequireValid(document.Proposals, "log entry");
        return new CommandBatch(document.UnixMs, document.Proposals);
    }

    /// <summary>Writes proposals that a follower forwards to the leader.</summary>
    /// <exception cref="ArgumentException">The list of proposals is empty.</exception>
    public static void WriteProposals(ImmutableArray<Proposal> proposals, int featureLevel, IBufferWriter<byte> output)
    {
        RequireNotEmpty(proposals);
        var version = GetFormatVersion(proposals, featureLevel);
        Serialize(new ProposalsDocument(version, proposals), DomainJson.Default.ProposalsDocument, output);
    }

    /// <summary>Reads proposals that a follower forwarded.</summary>
    /// <exception cref="UnreadableStateException">The bytes are not valid proposals.</exception>
    public static ImmutableArray<Proposal> ReadProposals(in ReadOnlySequence<byte> utf8)
    {
        var document = VersionedJson.Read(utf8, DomainJson.Default.ProposalsDocument, "forwarded proposals", FeatureLevels.Newest);
        RequireValid(document.Proposals, "forwarded proposals");
        return document.Proposals;
    }

    /// <summary>Writes the outcomes that the leader returns to a follower.</summary>
    public static void WriteOutcomes(ImmutableArray<CommandOutcome> outcomes, int featureLevel, IBufferWriter<byte> output) =>
        Serialize(new OutcomesDocument(featureLevel, outcomes), DomainJson.Default.OutcomesDocument, output);

    /// <summary>Reads the outcomes that the leader returned.</summary>
    /// <exception cref="UnreadableStateException">The bytes are not valid outcomes.</exception>
    public static ImmutableArray<CommandOutcome> ReadOutcomes(in ReadOnlySequence<byte> utf8)
    {
        var document = VersionedJson.Read(utf8, DomainJson.Default.OutcomesDocument, "forwarded outcomes", FeatureLevels.Newest);
        if (document.Outcomes.Contains(null!))
        {
            throw new UnreadableStateException("the forwarded outcomes contain a null");
        }

        return document.Outcomes;
    }

    // The entry that raises the feature level is itself written in the new format. So a node that does not support the
    // new level stops at that entry.
    private static int GetFormatVersion(ImmutableArray<Proposal> proposals, int featureLevel)
    {
        var version = featureLevel;
        foreach (var proposal in proposals)
        {
            version = Math.Max(version, proposal.GetRequiredFeatureLevel());
        }

        return version;
    }

    private static void Serialize<T>(T document, JsonTypeInfo<T> type, IBufferWriter<byte> output)
    {
        using var writer = new Utf8JsonWriter(output);
        JsonSerializer.Serialize(writer, document, type);
    }

    private static void RequireNotEmpty(ImmutableArray<Proposal> proposals)
    {
        if (proposals.IsDefaultOrEmpty)
        {
            throw new ArgumentException("a batch must contain at least one proposal", nameof(proposals));
        }
    }

    private static void RequireValid(ImmutableArray<Proposal> proposals, string documentName)
    {
        // The serializer does not check the nullability of array elements.
        if (proposals.IsEmpty || proposals.Contains(null!))
        {
            throw new UnreadableStateException($"{documentName}: there are no proposals, or one of them is null");
        }
    }
}
