using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using Vectron.PlacementDriver.Platform.Connections;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Tests a certificate with an in-memory TLS handshake. The TLS library may reject the type or size of the key even if
/// the chain is valid.
/// </summary>
internal static class TrialHandshake
{
    /// <summary>Runs the handshake. Returns the error message, or null if the handshake succeeds.</summary>
    public static string? FindError(TlsMaterial tls) => RunHandshakeAsync(tls).GetAwaiter().GetResult();

    // The pipes run their readers inline, so the whole handshake runs on the caller's thread.
    private static async Task<string?> RunHandshakeAsync(TlsMaterial tls)
    {
        const long neverPause = 0;
        var inlineOptions = new PipeOptions(
            readerScheduler: PipeScheduler.Inline, pauseWriterThreshold: neverPause, useSynchronizationContext: false);
        var toServer = new Pipe(inlineOptions);
        var toClient = new Pipe(inlineOptions);
        using var server = new SslStream(new DuplexPipeStream(toServer.Reader, toClient.Writer));
        using var client = new SslStream(new DuplexPipeStream(toClient.Reader, toServer.Writer));

        var serverSide = RunSideAsync(toClient, () => server.AuthenticateAsServerAsync(CreateServerOptions(tls)));
        var clientSide = RunSideAsync(toServer, () => client.AuthenticateAsClientAsync(CreateClientOptions(tls)));
        var errors = await Task.WhenAll(serverSide, clientSide).ConfigureAwait(false);
        return errors.FirstOrDefault(error => error is not null);
    }

    private static SslServerAuthenticationOptions CreateServerOptions(TlsMaterial tls) => new()
    {
        ServerCertificateContext = tls.Context,
        EnabledSslProtocols = TlsConnector.Protocols,
        ClientCertificateRequired = true,
        AllowTlsResume = false,
        CertificateChainPolicy = TlsConnector.CreateOfflinePolicy(),
        RemoteCertificateValidationCallback = (_, certificate, _, _) => tls.Certificate.Equals(certificate),
    };

    private static SslClientAuthenticationOptions CreateClientOptions(TlsMaterial tls) => new()
    {
        EnabledSslProtocols = TlsConnector.Protocols,
        ClientCertificateContext = tls.Context,
        AllowTlsResume = false,
        CertificateChainPolicy = TlsConnector.CreateOfflinePolicy(),
        RemoteCertificateValidationCallback = (_, certificate, _, _) => tls.Certificate.Equals(certificate),
    };

    // A side that fails closes its pipe, so that the other side does not wait forever.
    private static async Task<string?> RunSideAsync(Pipe output, Func<Task> handshake)
    {
        try
        {
            await handshake().ConfigureAwait(false);
            return null;
        }
        catch (Exception exception) when (exception is AuthenticationException or IOException or CryptographicException or NotSupportedException)
        {
            await output.Writer.CompleteAsync().ConfigureAwait(false);
            return exception.GetBaseException().Message;
        }
    }

    private sealed class DuplexPipeStream(PipeReader reader, PipeWriter writer) : Stream
    {
        private readonly Stream input = reader.AsStream();
        private readonly Stream output = writer.AsStream();

        public override bool CanRead => true;

        public override bool CanWrite => true;

        public override bool CanSeek => false;

        public override long Length => throw new NotSupportedException();

        public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            input.ReadAsync(buffer, cancellationToken);

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            output.WriteAsync(buffer, cancellationToken);

        public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public override int Read(byte[] buffer, int offset, int count) => input.Read(buffer, offset, count);

        public override void Write(byte[] buffer, int offset, int count) => output.Write(buffer, offset, count);

        public override void Flush()
        {
        }

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();
    }
}
