using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Offline;

/// <summary>Finds the objects that differ between two states.</summary>
internal static class StateDifference
{
    private const int PartBytes = 16 * 1024;

    // The last line of a serialized state is its checksum, which is of no use in a diff.
    private static ReadOnlySpan<byte> ChecksumLinePrefix => "{\"end\""u8;

    /// <summary>
    /// Serializes both states and returns the lines that differ: first the old lines, prefixed with "- ", then the new
    /// lines, prefixed with "+ ".
    /// </summary>
    /// <remarks>A state's text is large, so only a hash of each line is kept.</remarks>
    public static IEnumerable<string> Between(PlacementSnapshot before, PlacementSnapshot after)
    {
        var newHashes = EncodeLines(after).Select(Hash).ToHashSet();
        var addedHashes = new HashSet<UInt128>(newHashes);
        foreach (var line in EncodeLines(before))
        {
            var hash = Hash(line);
            _ = addedHashes.Remove(hash);
            if (!newHashes.Contains(hash))
            {
                yield return $"- {Encoding.UTF8.GetString(line.Span)}";
            }
        }

        foreach (var line in EncodeLines(after).Where(line => addedHashes.Contains(Hash(line))))
        {
            yield return $"+ {Encoding.UTF8.GetString(line.Span)}";
        }
    }

    // Each line is valid only until the next one is requested.
    private static IEnumerable<ReadOnlyMemory<byte>> EncodeLines(PlacementSnapshot state)
    {
        foreach (var part in SnapshotCodec.Encode(state, state.FeatureLevel, PartBytes))
        {
            var rest = part;
            while (!rest.IsEmpty && !rest.Span.StartsWith(ChecksumLinePrefix))
            {
                var length = rest.Span.IndexOf((byte)'\n');
                yield return rest[..length];
                rest = rest[(length + 1)..];
            }
        }
    }

    private static UInt128 Hash(ReadOnlyMemory<byte> line)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        _ = SHA256.HashData(line.Span, hash);
        return BinaryPrimitives.ReadUInt128LittleEndian(hash);
    }
}
