using System.Security.Cryptography;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>Passes bytes on to another stream, counts them and computes their SHA-256.</summary>
/// <param name="target">The other stream.</param>
/// <param name="space">Checks that the disk does not fill up.</param>
internal sealed class HashingStream(Stream target, FreeSpace space) : Stream
{
    private const int SpaceCheckBytes = 4 << 20;

    private readonly IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    /// <summary>Bytes written so far.</summary>
    public long Written { get; private set; }

    /// <inheritdoc />
    public override bool CanRead => false;

    /// <inheritdoc />
    public override bool CanSeek => false;

    /// <inheritdoc />
    public override bool CanWrite => true;

    /// <inheritdoc />
    public override long Length => Written;

    /// <inheritdoc />
    public override long Position
    {
        get => Written;
        set => throw new NotSupportedException();
    }

    /// <summary>Returns the hash of everything written, as lower-case hex.</summary>
    public string FinishHash() => Convert.ToHexStringLower(hash.GetHashAndReset());

    /// <inheritdoc />
    /// <exception cref="IOException">Also thrown when the log would soon have no room left.</exception>
    public override void Write(ReadOnlySpan<byte> buffer)
    {
        // Check the free space only once per 4 MiB. A smaller snapshot is always allowed, because it lets the log
        // shrink.
        if ((Written + buffer.Length) / SpaceCheckBytes > Written / SpaceCheckBytes && !space.HasRoomFor(SpaceCheckBytes))
        {
            throw new IOException("the disk has no room for the snapshot in addition to the log");
        }

        target.Write(buffer);
        hash.AppendData(buffer);
        Written += buffer.Length;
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
