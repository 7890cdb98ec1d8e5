using System.Buffers.Text;

namespace Vectron.PlacementDriver.Client.Backups;

/// <summary>Reads the header of a backup file.</summary>
internal static class BackupHeader
{
    private static ReadOnlySpan<byte> Start => "{\"version\":"u8;

    /// <summary>Returns the format's version, or 0 if it is missing. The cluster rejects such a file.</summary>
    public static uint ReadVersion(ReadOnlySpan<byte> firstBytes) =>
        firstBytes.StartsWith(Start) && Utf8Parser.TryParse(firstBytes[Start.Length..], out uint version, out _)
            ? version
            : 0;
}
