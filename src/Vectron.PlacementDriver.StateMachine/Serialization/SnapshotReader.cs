using System.Buffers;
using System.Security.Cryptography;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>Reads the cluster state from a snapshot in JSON Lines format.</summary>
/// <remarks>
/// A snapshot has a header line, the lines of the state, and a footer line (<c>End</c>) with a checksum of all earlier
/// lines. After the header, the lines are read in chunks, so that the caller can parse several chunks in parallel. The
/// parsed lines are then added to the state in their original order.
/// </remarks>
/// <param name="input">The stream, which is read to its end.</param>
/// <param name="maxBytes">The maximum size of the snapshot.</param>
/// <param name="maxFeatureLevel">The highest feature level that is accepted.</param>
/// <param name="parseChunks">Calls <see cref="SnapshotChunk.Parse"/> on each chunk and returns the chunks in order.</param>
internal sealed class SnapshotReader(
    Stream input, long maxBytes, int maxFeatureLevel, Func<IEnumerable<SnapshotChunk>, IEnumerable<SnapshotChunk>> parseChunks) : IDisposable
{
    private readonly SnapshotLineReader lineReader = new(input, maxBytes);
    private readonly IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly SnapshotBuilder builder = new();

    // The feature level that the header names as its version.
    private int headerLevel;

    // Null until ProcessLine has reached the footer.
    private PlacementSnapshot? completeState;

    /// <summary>Reads the whole snapshot. Call this only once.</summary>
    public PlacementSnapshot Read()
    {
        ReadHeader();
        var omitsInitialValues = headerLevel >= Level2.CompactSnapshots;
        var chunkReader = new SnapshotChunkReader(lineReader, omitsInitialValues);
        foreach (var chunk in parseChunks(chunkReader.ReadChunks()))
        {
            ProcessChunk(chunk);
            chunk.UseKnownAddresses(builder.KnownAddresses);
            chunkReader.Recycle(chunk);
        }

        return completeState ?? throw new UnreadableStateException(
            $"snapshot: cut short after line {lineReader.LineNumber}; the last line is missing");
    }

    public void Dispose() => hash.Dispose();

    private void ReadHeader()
    {
        var bytes = lineReader.ReadLine();
        hash.AppendData(bytes);
        var header = VersionedJson.Read(
            new ReadOnlySequence<byte>(bytes.ToArray()),
            DomainJson.Default.SnapshotHeader,
            "snapshot",
            maxFeatureLevel);
        if (header.Format != SnapshotHeader.FormatName)
        {
            throw new UnreadableStateException("snapshot: the file is not a snapshot");
        }

        headerLevel = header.Version;
    }

    private void ProcessChunk(SnapshotChunk chunk)
    {
        for (var lineIndex = 0; lineIndex < chunk.ParsedLines.Count; lineIndex++)
        {
            ProcessLine(chunk, lineIndex);
        }

        // A damaged chunk has only the lines before the damage.
        if (chunk.Error is { } error)
        {
            throw error;
        }

        var isFooterStillToCome = completeState is null;
        if (isFooterStillToCome)
        {
            hash.AppendData(chunk.AllBytes);
        }
    }

    private void ProcessLine(SnapshotChunk chunk, int lineIndex)
    {
        if (completeState is not null)
        {
            throw chunk.CreateDamageError(lineIndex, "it comes after the end line");
        }

        if (chunk.ParsedLines[lineIndex].End is { } footer)
        {
            // Earlier chunks are already hashed. Only this chunk's lines before the footer are missing.
            hash.AppendData(chunk.GetBytesOfFirstLines(lineIndex));
            ValidateFooter(chunk, lineIndex, footer);
            completeState = BuildState(chunk, lineIndex);
        }
        else
        {
            AddToBuilder(chunk, lineIndex);
        }
    }

    private void ValidateFooter(SnapshotChunk chunk, int lineIndex, SnapshotFooter footer)
    {
        var earlierLines = chunk.GetLineNumber(lineIndex) - 1;
        if (footer.Lines != earlierLines)
        {
            throw chunk.CreateDamageError(
                lineIndex,
                $"it gives the number of earlier lines as {footer.Lines}, but the actual number is {earlierLines}");
        }

        if (footer.Sha256 != Convert.ToHexStringLower(hash.GetCurrentHash()))
        {
            throw chunk.CreateDamageError(lineIndex, "its checksum does not match the earlier lines");
        }
    }

    private PlacementSnapshot BuildState(SnapshotChunk chunk, int lineIndex)
    {
        try
        {
            var snapshot = builder.Build();
            if (snapshot.FeatureLevel != headerLevel)
            {
                var problem =
                    $"the state is at feature level {snapshot.FeatureLevel}, but the header says {headerLevel}";
                throw chunk.CreateDamageError(lineIndex, problem);
            }

            return snapshot;
        }
        catch (ArgumentException exception)
        {
            throw chunk.CreateDamageError(lineIndex, exception.Message, exception);
        }
    }

    private void AddToBuilder(SnapshotChunk chunk, int lineIndex)
    {
        try
        {
            builder.Add(chunk.ParsedLines[lineIndex]);
        }
        catch (ArgumentException exception)
        {
            throw chunk.CreateDamageError(lineIndex, exception.Message, exception);
        }
    }
}
