using System.Security.Cryptography;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>Writes a snapshot to another stream, counts its bytes and computes their SHA-256.</summary>
/// <param name="target">The stream to write to.</param>
/// <param name="freeSpace">Checks that the disk does not fill up.</param>
internal sealed class HashingStream(Stream target, FreeSpaceGuard freeSpace) : Stream
{
    private const int SpaceCheckIntervalBytes = 4 << 20;

    private readonly IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    /// <summary>Bytes written so far.</summary>
    public long BytesWritten { get; private set; }

    /// <inheritdoc />
    public override bool CanRead => false;

    /// <inheritdoc />
    public override bool CanSeek => false;

    /// <inheritdoc />
    public override bool CanWrite => true;

    /// <inheritdoc />
    public override long Length => BytesWritten;

    /// <inheritdoc />
    public override long Position
    {
        get => BytesWritten;
        set => throw new NotSupportedException();
    }

    /// <summary>Returns the hash of everything written, as lower-case hex.</summary>
    public string FinishHash() => Convert.ToHexStringLower(hash.GetHashAndReset());

    /// <inheritdoc />
    /// <exception cref="IOException">The write failed, or would leave too little disk space for the log.</exception>
    public override void Write(ReadOnlySpan<byte> buffer)
    {
        // Check the free space only once per 4 MiB. A snapshot below that size is always allowed, because writing it
        // lets the log shrink.
        var intervalsBefore = BytesWritten / SpaceCheckIntervalBytes;
        var intervalsAfter = (BytesWritten + buffer.Length) / SpaceCheckIntervalBytes;
        var isCheckDue = intervalsAfter > intervalsBefore;
        if (isCheckDue && !freeSpace.HasRoomFor(SpaceCheckIntervalBytes))
        {
            throw new IOException("the disk has no room for the snapshot in addition to the log");
        }

        target.Write(buffer);
        hash.AppendData(buffer);
        BytesWritten += buffer.Length;
    }

    /// <inheritdoc />
    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    /// <inheritdoc />
    public override void Flush() => target.Flush();

    /// <inheritdoc />
    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <inheritdoc />
    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    /// <inheritdoc />
    public override void SetLength(long value) => throw new NotSupportedException();

    /// <inheritdoc />
    protected override void Dispose(bool disposing)
    {
        hash.Dispose();
        base.Dispose(disposing);
    }
}
