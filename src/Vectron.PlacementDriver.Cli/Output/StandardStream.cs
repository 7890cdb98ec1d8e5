using System.Runtime.InteropServices;

namespace Vectron.PlacementDriver.Cli.Output;

/// <summary>
/// Standard input or output as an unbuffered stream that reports every error, and waits for the other end of a pipe.
/// </summary>
/// <remarks>
/// No stream of .NET does both. The console's streams hide that the reader has gone (EPIPE). File and pipe streams, and
/// the console's input, fail if another program has made the pipe non-blocking (EAGAIN).
/// </remarks>
internal sealed partial class StandardStream : Stream
{
    private const int InputDescriptor = 0;
    private const int OutputDescriptor = 1;
    private const short PollIn = 0x1;
    private const short PollOut = 0x4;
    private const short PollError = 0x8;
    private const short PollHangUp = 0x10;

    // EINTR and EAGAIN.
    private const int Interrupted = 4;
    private static readonly int WouldBlock = OperatingSystem.IsLinux() ? 11 : 35;

    private readonly int descriptor;

    private StandardStream(int descriptor) => this.descriptor = descriptor;

    /// <inheritdoc/>
    public override bool CanRead => descriptor == InputDescriptor;

    /// <inheritdoc/>
    public override bool CanWrite => descriptor == OutputDescriptor;

    /// <inheritdoc/>
    public override bool CanSeek => false;

    /// <inheritdoc/>
    public override long Length => throw new NotSupportedException();

    /// <inheritdoc/>
    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Opens standard input. Disposing the stream leaves it open.</summary>
    public static Stream OpenInput() =>
        OperatingSystem.IsWindows() ? Console.OpenStandardInput() : new StandardStream(InputDescriptor);

    /// <summary>Opens standard output. Disposing the stream leaves it open.</summary>
    public static Stream OpenOutput() =>
        OperatingSystem.IsWindows() ? Console.OpenStandardOutput() : new StandardStream(OutputDescriptor);

    /// <summary>Whether standard output is a pipe, socket or terminal whose other end is closed.</summary>
    public static bool IsOutputBroken()
    {
        if (OperatingSystem.IsWindows())
        {
            return false;
        }

        var request = new PollDescriptor(OutputDescriptor, PollOut, ReturnedEvents: 0);
        var hasEvents = Poll(ref request, count: 1, timeoutMs: 0) > 0;
        return hasEvents && (request.ReturnedEvents & (PollError | PollHangUp)) != 0;
    }

    /// <inheritdoc/>
    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    /// <inheritdoc/>
    public override int Read(Span<byte> buffer)
    {
        while (true)
        {
            var count = ReadSome(descriptor, buffer, (nuint)buffer.Length);
            if (count >= 0)
            {
                return (int)count;
            }

            WaitOrThrow(PollIn);
        }
    }

    /// <inheritdoc/>
    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    /// <inheritdoc/>
    public override void Write(ReadOnlySpan<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            var count = WriteSome(descriptor, buffer, (nuint)buffer.Length);
            if (count < 0)
            {
                WaitOrThrow(PollOut);
                continue;
            }

            buffer = buffer[(int)count..];
        }
    }

    /// <inheritdoc/>
    public override void Flush()
    {
    }

    /// <inheritdoc/>
    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override void SetLength(long value) => throw new NotSupportedException();

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint ReadSome(int descriptor, Span<byte> buffer, nuint count);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint WriteSome(int descriptor, ReadOnlySpan<byte> buffer, nuint count);

    [LibraryImport("libc", EntryPoint = "poll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Poll(ref PollDescriptor descriptors, nuint count, int timeoutMs);

    // Follows a failed read or write. If the other end closes during the wait, the next attempt notices that.
    private void WaitOrThrow(short events)
    {
        var error = Marshal.GetLastPInvokeError();
        if (error != WouldBlock && error != Interrupted)
        {
            throw new IOException(Marshal.GetPInvokeErrorMessage(error), error);
        }

        var request = new PollDescriptor(descriptor, events, ReturnedEvents: 0);
        _ = Poll(ref request, count: 1, Timeout.Infinite);
    }

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct PollDescriptor(int Descriptor, short Events, short ReturnedEvents);
}
