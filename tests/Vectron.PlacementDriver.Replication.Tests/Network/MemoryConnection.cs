using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;

namespace Vectron.PlacementDriver.Replication.Tests.Network;

/// <summary>
/// Both ends of a connection. A <see cref="MemoryNetwork"/> transfers the bytes between the two ends.
/// </summary>
internal sealed class MemoryConnection : DefaultConnectionContext
{
    private readonly CancellationTokenSource closedSource = new();

    public MemoryConnection()
    {
        var (fromClient, toServer, fromServer, toClient) = (new Pipe(), new Pipe(), new Pipe(), new Pipe());
        (FromClient, ToServer, FromServer, ToClient) = (fromClient.Reader, toServer.Writer, fromServer.Reader, toClient.Writer);
        Transport = new DuplexPipe(toServer.Reader, fromServer.Writer);
        ClientStream = new DuplexStream(toClient.Reader.AsStream(), fromClient.Writer.AsStream(), this);
        ConnectionClosed = closedSource.Token;
    }

    public Stream ClientStream { get; }

    public PipeReader FromClient { get; }

    public PipeWriter ToServer { get; }

    public PipeReader FromServer { get; }

    public PipeWriter ToClient { get; }

    public override void Abort(ConnectionAbortedException abortReason) => _ = closedSource.CancelAsync();

    public override ValueTask DisposeAsync()
    {
        Abort();
        return base.DisposeAsync();
    }

    private sealed record DuplexPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    private sealed class DuplexStream(Stream input, Stream output, MemoryConnection connection) : Stream
    {
        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => throw new NotSupportedException();

        public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            input.ReadAsync(buffer, cancellationToken);

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            output.WriteAsync(buffer, cancellationToken);

        public override int Read(byte[] buffer, int offset, int count) => input.Read(buffer, offset, count);

        public override void Write(byte[] buffer, int offset, int count) => output.Write(buffer, offset, count);

        public override void Flush() => output.Flush();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
            connection.Abort();
            base.Dispose(disposing);
        }
    }
}
