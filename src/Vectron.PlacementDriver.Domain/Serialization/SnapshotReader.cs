using System.Buffers;
using System.Security.Cryptography;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>Reads one state from lines of JSON.</summary>
/// <param name="input">The stream, which is read to its end.</param>
/// <param name="maxBytes">The maximum number of bytes.</param>
/// <param name="newestLevel">The highest feature level that is accepted.</param>
/// <param name="parse">Calls <see cref="SnapshotPiece.Parse"/> on each piece and returns the pieces in order.</param>
internal sealed class SnapshotReader(
    Stream input, long maxBytes, int newestLevel, Func<IEnumerable<SnapshotPiece>, IEnumerable<SnapshotPiece>> parse) : IDisposable
{
    private readonly SnapshotLineReader lines = new(input, maxBytes);
    private readonly IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly SnapshotBuilder builder = new();
    private readonly Stack<SnapshotPiece> reusablePieces = [];
    private int version;

    public PlacementSnapshot Read()
    {
        ReadHeader();
        PlacementSnapshot? state = null;
        foreach (var piece in parse(ReadPieces()))
        {
            for (var i = 0; i < piece.Lines.Count; i++)
            {
                if (state is not null)
                {
                    throw piece.CreateDamageError(i, "it comes after the end line");
                }

                if (piece.Lines[i].End is { } end)
                {
                    hash.AppendData(piece.BytesOfFirstLines(i));
                    RequireEnd(piece, i, end);
                    state = Build(piece, i);
                }
                else
                {
                    Add(piece, i);
                }
            }

            if (piece.Damage is { } damage)
            {
                throw damage;
            }

            hash.AppendData(piece.BytesOfFirstLines(piece.Lines.Count));
            reusablePieces.Push(piece);
        }

        return state ?? throw new UnreadableStateException($"snapshot: cut short after line {lines.Line}; the last line is missing");
    }

    public void Dispose() => hash.Dispose();

    private void ReadHeader()
    {
        var bytes = lines.Next();
        hash.AppendData(bytes);
        var header = VersionedJson.Read(
            new ReadOnlySequence<byte>(bytes.ToArray()),
            DomainJson.Default.SnapshotHeader,
            "snapshot",
            newestLevel);
        if (header.Format != SnapshotHeader.FormatName)
        {
            throw new UnreadableStateException("snapshot: the file is not a snapshot");
        }

        version = header.Version;
    }

    // A read error is reported only after the earlier lines are parsed, because they may be damaged too.
    private IEnumerable<SnapshotPiece> ReadPieces()
    {
        SnapshotPiece piece;
        do
        {
            piece = reusablePieces.TryPop(out var reused) ? reused : new SnapshotPiece(isShort: version >= FeatureLevels.ShortSnapshots);
            piece.Begin(lines.Line, lines.Consumed);
            try
            {
                while (!piece.IsFull && lines.Next() is { IsEmpty: false } line)
                {
                    piece.Add(line);
                }
            }
            catch (UnreadableStateException unreadable)
            {
                piece.Damage = unreadable;
            }

            if (!piece.IsEmpty)
            {
                yield return piece;
            }
        }
        while (piece.IsFull && piece.Damage is null);
    }

    private void Add(SnapshotPiece piece, int line)
    {
        try
        {
            builder.Add(piece.Lines[line]);
        }
        catch (ArgumentException damage)
        {
            throw piece.CreateDamageError(line, damage.Message, damage);
        }
    }

    private PlacementSnapshot Build(SnapshotPiece piece, int line)
    {
        try
        {
            var snapshot = builder.Build();
            return snapshot.FeatureLevel == version
                ? snapshot
                : throw piece.CreateDamageError(line, $"the state is at feature level {snapshot.FeatureLevel}, but the header says {version}");
        }
        catch (ArgumentException damage)
        {
            throw piece.CreateDamageError(line, damage.Message, damage);
        }
    }

    private void RequireEnd(SnapshotPiece piece, int line, SnapshotEnd end)
    {
        if (end.Lines != piece.NumberOf(line) - 1)
        {
            throw piece.CreateDamageError(line, $"it expects {end.Lines} earlier lines, but there are {piece.NumberOf(line) - 1}");
        }

        if (end.Sha256 != Convert.ToHexStringLower(hash.GetCurrentHash()))
        {
            throw piece.CreateDamageError(line, "its checksum does not match the earlier lines");
        }
    }
}
