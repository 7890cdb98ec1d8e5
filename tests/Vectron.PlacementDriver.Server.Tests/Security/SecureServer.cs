using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.Server.Tests.Hosting;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>A TLS server that runs as node 1 of cluster 1, and credentials for every kind of caller.</summary>
public sealed class SecureServer : IAsyncLifetime
{
    /// <summary>The Raft address that identifies the test worker, whether it uses a certificate or a token.</summary>
    public const string WorkerRaftAddress = "w1.test:9191";

    /// <summary>The names of all roles. Each is also a caller, which has a certificate.</summary>
    public static readonly string[] Roles =
        ["worker", "gateway", "viewer", "scrubber", "backup", "tenant-admin", "operator", "peer"];

    private static readonly string[] RolesWithTokens = Roles[..^1];

    /// <summary>All caller names that <see cref="GetChannel(string, Uri)"/> accepts.</summary>
    public static readonly string[] AllCallers =
    [
        "none", "wrong authority", "expired", "server only", "no name", "two names", "wrong cluster", "unknown token",
        .. Roles, .. RolesWithTokens.Select(role => $"{role} token"),
    ];

    private TestAuthority otherAuthority = null!;
    private readonly Dictionary<string, GrpcChannel> channels = [];

    public TestAuthority Authority { get; private set; } = null!;

    public InMemoryReplicationHost Replication { get; } = new(TimeProvider.System);

    internal RunningServer Server { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        (Authority, otherAuthority) = (TestAuthority.Create(), TestAuthority.Create());
        Server = await StartAsync(Authority, Replication, options => options);
        await Eventually.TrueAsync(() => Replication.Current.Peers.Count == 1);
    }

    public async Task DisposeAsync()
    {
        foreach (var channel in channels.Values)
        {
            channel.Dispose();
        }

        await Server.DisposeAsync();
        await Authority.DisposeAsync();
        await otherAuthority.DisposeAsync();
    }

    internal static Task<RunningServer> StartAsync(
        TestAuthority authority,
        InMemoryReplicationHost replication,
        Func<PlacementDriverOptions, PlacementDriverOptions> configureOptions,
        TimeProvider? time = null)
    {
        var (certificate, key) = authority.IssueCertificateFiles("node-1", "vectron://1/peer/1");
        var tokens = authority.WriteFile("tokens", string.Join('\n', RolesWithTokens
            .Select(role => $"{role} {(role == "worker" ? WorkerRaftAddress : "tokened")} {HashToken(GetToken(role))}")));
        return RunningServer.StartAsync(
            replication,
            time ?? TimeProvider.System,
            endpoints => endpoints.MapGrpcService<FakePeerService>(),
            options => configureOptions(options with
            {
                Tls = new TlsFiles(certificate, key, authority.CertificatePath),
                AuthTokensFile = tokens,
                WorkerRateLimit = 100_000,
            }));
    }

    public static string GetToken(string role) => $"token-of-the-{role}-0123456789abcdef";

    /// <summary>Sends an empty request to a method, given by its full name, and returns the status.</summary>
    public async Task<Status> CallAsync(string caller, string method, MethodType type)
    {
        var listener = method.StartsWith("/vectron.placementdriver.peer.", StringComparison.Ordinal) ? Server.Raft : Server.Grpc;
        return await CallAsync(GetChannel(caller, listener), method, type);
    }

    /// <summary>Returns the caller's channel to a listener. The channel is created once and then reused.</summary>
    public GrpcChannel GetChannel(string caller, Uri listener)
    {
        var key = $"{caller} {listener}";
        if (!channels.TryGetValue(key, out var channel))
        {
            channels[key] = channel = GrpcChannel.ForAddress(listener, new GrpcChannelOptions
            {
                HttpHandler = Authority.CreateHttpHandler(CreateCertificate(caller)),
                DisposeHttpClient = true,
                Credentials = caller.EndsWith("token", StringComparison.Ordinal)
                    ? ChannelCredentials.Create(ChannelCredentials.SecureSsl, CreateTokenCredentials(GetToken(caller.Split(' ')[0])))
                    : null,
            });
        }

        return channel;
    }

    /// <summary>Creates an HTTP handler that presents the caller's certificate, if the caller has one.</summary>
    public HttpMessageHandler CreateHandler(string caller) => Authority.CreateHttpHandler(CreateCertificate(caller));

    /// <summary>Creates an HTTP client that presents the caller's certificate or token.</summary>
    public HttpClient CreateHttpClient(string caller)
    {
        var handler = Authority.CreateHttpHandler(CreateCertificate(caller));
        handler.AllowAutoRedirect = false;
        var client = new HttpClient(handler);
        if (caller.EndsWith("token", StringComparison.Ordinal))
        {
            client.DefaultRequestHeaders.Authorization = new("Bearer", GetToken(caller.Split(' ')[0]));
        }

        return client;
    }

    private X509Certificate2? CreateCertificate(string caller) => caller switch
    {
        "wrong authority" => otherAuthority.IssueCertificate("vectron://1/operator/anna"),
        "expired" => Authority.IssueCertificate("vectron://1/operator/anna", DateTimeOffset.UtcNow.AddDays(-1)),
        "server only" => Authority.IssueCertificate("vectron://1/operator/anna", usages: [new Oid("1.3.6.1.5.5.7.3.1")]),
        "no name" => Authority.IssueCertificate(uri: null),
        "two names" => Authority.IssueCertificate("vectron://1/worker/a", secondUri: "vectron://1/operator/anna"),
        "wrong cluster" => Authority.IssueCertificate("vectron://2/operator/anna"),
        "worker" => Authority.IssueCertificate($"vectron://1/worker/{WorkerRaftAddress}"),
        "gateway" => Authority.IssueCertificate("vectron://1/gateway/edge"),
        "viewer" or "scrubber" or "backup" or "tenant-admin" or "operator" =>
            Authority.IssueCertificate($"vectron://1/{caller}/anna"),
        "peer" => Authority.IssueCertificate("vectron://1/peer/2"),
        _ => null,
    };

    private static CallCredentials CreateTokenCredentials(string token) => CallCredentials.FromInterceptor((_, metadata) =>
    {
        metadata.Add("authorization", $"Bearer {token}");
        return Task.CompletedTask;
    });

    private static string HashToken(string token) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(token)));

    private static async Task<Status> CallAsync(GrpcChannel channel, string name, MethodType type)
    {
        var slash = name.LastIndexOf('/');
        var marshaller = Marshallers.Create(content => content, content => content);
        var method = new Method<byte[], byte[]>(type, name[1..slash], name[(slash + 1)..], marshaller, marshaller);
        var options = new CallOptions(deadline: DateTime.UtcNow.AddMinutes(1));
        var invoker = channel.CreateCallInvoker();
        try
        {
            switch (type)
            {
                case MethodType.Unary:
                    await invoker.AsyncUnaryCall(method, null, options, []);
                    break;
                case MethodType.ServerStreaming:
                    using (var call = invoker.AsyncServerStreamingCall(method, null, options, []))
                    {
                        await call.ResponseStream.MoveNext(CancellationToken.None);
                    }

                    break;
                case MethodType.ClientStreaming:
                    using (var call = invoker.AsyncClientStreamingCall(method, null, options))
                    {
                        await call.RequestStream.CompleteAsync();
                        await call.ResponseAsync;
                    }

                    break;
                default:
                    using (var call = invoker.AsyncDuplexStreamingCall(method, null, options))
                    {
                        await call.RequestStream.CompleteAsync();
                        await call.ResponseStream.MoveNext(CancellationToken.None);
                    }

                    break;
            }

            return Status.DefaultSuccess;
        }
        catch (RpcException failure)
        {
            return failure.Status;
        }
    }
}
