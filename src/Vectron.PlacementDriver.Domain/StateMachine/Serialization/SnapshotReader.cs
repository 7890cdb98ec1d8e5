using System.Buffers;
using System.Security.Cryptography;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>Reads the cluster state from a snapshot in JSON Lines format.</summary>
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
    private readonly Stack<SnapshotChunk> reusableChunks = [];
    private int version;

    public PlacementSnapshot Read()
    {
        ReadHeader();
        PlacementSnapshot? state = null;
        foreach (var chunk in parseChunks(ReadChunks()))
        {
            for (var i = 0; i < chunk.Lines.Count; i++)
            {
                if (state is not null)
                {
                    throw chunk.CreateDamageError(i, "it comes after the end line");
                }

                if (chunk.Lines[i].End is { } footer)
                {
                    // The footer's checksum covers all lines before the footer. Earlier chunks are already hashed.
                    hash.AppendData(chunk.GetBytesOfFirstLines(i));
                    ValidateFooter(chunk, i, footer);
                    state = Build(chunk, i);
                }
                else
                {
                    Add(chunk, i);
                }
            }

            if (chunk.Error is { } error)
            {
                throw error;
            }

            hash.AppendData(chunk.GetBytesOfFirstLines(chunk.Lines.Count));

            // ReadChunks runs lazily during this loop, and refills the chunks that are returned here.
            reusableChunks.Push(chunk);
        }

        return state ?? throw new UnreadableStateException($"snapshot: cut short after line {lineReader.LineNumber}; the last line is missing");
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

        version = header.Version;
    }

    // A read error is reported only after the earlier lines are parsed, because they may be damaged too.
    private IEnumerable<SnapshotChunk> ReadChunks()
    {
        SnapshotChunk chunk;
        do
        {
            chunk = reusableChunks.TryPop(out var reused) ? reused : new SnapshotChunk(omitsInitialValues: version >= FeatureLevels.CompactSnapshots);
            chunk.Reset(lineReader.LineNumber, lineReader.BytesConsumed);
            try
            {
                while (!chunk.IsFull && lineReader.ReadLine() is { IsEmpty: false } line)
                {
                    chunk.Add(line);
                }
            }
            catch (UnreadableStateException exception)
            {
                chunk.Error = exception;
            }

            if (!chunk.IsEmpty)
            {
                yield return chunk;
            }
        }
        while (chunk.IsFull && chunk.Error is null);
    }

    private void Add(SnapshotChunk chunk, int lineIndex)
    {
        try
        {
            builder.Add(chunk.Lines[lineIndex]);
        }
        catch (ArgumentException exception)
        {
            throw chunk.CreateDamageError(lineIndex, exception.Message, exception);
        }
    }

    private PlacementSnapshot Build(SnapshotChunk chunk, int lineIndex)
    {
        try
        {
            var snapshot = builder.Build();
            return snapshot.FeatureLevel == version
                ? snapshot
                : throw chunk.CreateDamageError(lineIndex, $"the state is at feature level {snapshot.FeatureLevel}, but the header says {version}");
        }
        catch (ArgumentException exception)
        {
            throw chunk.CreateDamageError(lineIndex, exception.Message, exception);
        }
    }

    private void ValidateFooter(SnapshotChunk chunk, int lineIndex, SnapshotFooter footer)
    {
        if (footer.Lines != chunk.GetLineNumber(lineIndex) - 1)
        {
            throw chunk.CreateDamageError(lineIndex, $"it gives the number of earlier lines as {footer.Lines}, but the actual number is {chunk.GetLineNumber(lineIndex) - 1}");
        }

        if (footer.Sha256 != Convert.ToHexStringLower(hash.GetCurrentHash()))
        {
            throw chunk.CreateDamageError(lineIndex, "its checksum does not match the earlier lines");
        }
    }
}
