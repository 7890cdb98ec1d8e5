using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Serialization;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// Checks the content of a backup file without loading its state, which would double the node's memory use. A backup
/// consists of JSON lines. The second line has the "totals": the cluster's identity and its counters. The last line,
/// the footer, has a checksum.
/// </summary>
internal static class BackupContent
{
    private const byte NewLine = (byte)'\n';
    private const int BufferBytes = 1 << 20;
    private const int MaxFooterBytes = 256;

    // The first two lines are much shorter than this limit.
    private const int MaxHeaderBytes = 1 << 20;

    /// <summary>Whether the file is a backup of the cluster.</summary>
    public static bool BelongsTo(string file, ClusterIdentity cluster) =>
        MatchTotals(file, totals => totals.GetProperty("identity").GetProperty("uid").ValueEquals(cluster.Uid));

    /// <summary>Whether the backup has the same workers and assignments as the state, judged by two counters.</summary>
    public static bool HasPlacementOf(string file, PlacementSnapshot state) => MatchTotals(file, totals =>
        totals.GetProperty("nextWorkerId").GetUInt64() == state.NextWorkerId
        && totals.GetProperty("assignmentsEpoch").GetUInt64() == state.AssignmentsEpoch);

    /// <summary>Whether the backup knows worker or shard ids that the state has not assigned yet.</summary>
    public static bool HasNewerIds(string file, PlacementSnapshot state) => MatchTotals(file, totals =>
        totals.GetProperty("nextWorkerId").GetUInt64() > state.NextWorkerId
        || totals.GetProperty("nextShardId").GetUInt64() > state.NextShardId);

    /// <summary>Whether the footer has the SHA-256 of all lines before it.</summary>
    public static bool IsIntact(string file)
    {
        using var input = File.OpenRead(file);
        var footer = ReadFooter(input);
        var hash = HashFirstBytes(input, byteCount: input.Length - footer.Length);

        // The footer ends with the quoted hash and two closing braces.
        var quotedHash = $"\"{hash}\"";
        return Encoding.UTF8.GetString(footer).Contains(quotedHash + "}}", StringComparison.Ordinal);
    }

    /// <summary>Checks that the file holds exactly the given state.</summary>
    /// <exception cref="IOException">The content differs, or cannot be read.</exception>
    public static void Verify(string file, PlacementSnapshot state)
    {
        using var input = File.OpenRead(file);
        var fileHash = Convert.ToHexStringLower(SHA256.HashData(input));
        if (fileHash != SnapshotCodec.ComputeHash(state))
        {
            throw new IOException($"{file} failed verification: its content differs from the state that was written");
        }
    }

    private static bool MatchTotals(string file, Func<JsonElement, bool> matches)
    {
        try
        {
            using var input = File.OpenRead(file);
            var header = new byte[Math.Min(input.Length, MaxHeaderBytes)];
            input.ReadExactly(header);
            var secondLineStart = Array.IndexOf(header, NewLine) + 1;
            var reader = new Utf8JsonReader(header.AsSpan(secondLineStart));
            var totals = JsonElement.ParseValue(ref reader).GetProperty("totals");
            return matches(totals);
        }
        catch (Exception exception) when (exception is JsonException or KeyNotFoundException or FormatException
            or InvalidOperationException or IOException or UnauthorizedAccessException)
        {
            // An unreadable or malformed file matches nothing.
            return false;
        }
    }

    private static byte[] ReadFooter(FileStream input)
    {
        var tail = new byte[Math.Min(input.Length, MaxFooterBytes)];
        input.Position = input.Length - tail.Length;
        input.ReadExactly(tail);
        var tailWithoutFinalNewLine = tail.AsSpan().TrimEnd(NewLine);
        var footerStart = tailWithoutFinalNewLine.LastIndexOf(NewLine) + 1;
        return tail[footerStart..];
    }

    private static string HashFirstBytes(FileStream input, long byteCount)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[BufferBytes];
        input.Position = 0;
        while (input.Position < byteCount)
        {
            var remainingBytes = byteCount - input.Position;
            var part = buffer.AsSpan(0, (int)Math.Min(remainingBytes, buffer.Length));
            input.ReadExactly(part);
            hash.AppendData(part);
        }

        return Convert.ToHexStringLower(hash.GetCurrentHash());
    }
}
