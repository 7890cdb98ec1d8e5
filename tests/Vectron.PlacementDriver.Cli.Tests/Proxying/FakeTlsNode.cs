using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Vectron.PlacementDriver.Cli.Proxying;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Proxying;

/// <summary>A node on localhost that answers health checks in plain text, and calls over TLS with its id.</summary>
internal sealed class FakeTlsNode : IAsyncDisposable
{
    // Linux's IP_MINTTL and IPV6_MINHOPCOUNT.
    private const int MinTtlOption = 21;
    private const int MinHopCountOption = 73;

    private readonly ConcurrentQueue<Socket> connections = [];
    private readonly WebApplication app;

    public FakeTlsNode(ulong id, X509Certificate2 certificate)
    {
        Target = new ProxyTarget(id, "127.0.0.1", FreePorts.Take(), FreePorts.Take()) { CertificateName = "pd.test" };
        Certificate = certificate;
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrel(kestrel =>
        {
            kestrel.AllowAlternateSchemes = true;
            kestrel.ListenLocalhost(Target.HttpPort);
            kestrel.ListenLocalhost(Target.GrpcPort, ConfigureCalls);
        });
        app = builder.Build();
        app.Run(AnswerAsync);
    }

    public ProxyTarget Target { get; set; }

    public X509Certificate2 Certificate { get; set; }

    public bool IsReady { get; set; } = true;

    public bool HasStaleRoutes { get; set; } = true;

    /// <summary>The connections for calls so far, including those whose handshake failed.</summary>
    public int ConnectionCount => connections.Count;

    public Task StartAsync() => app.StartAsync();

    /// <summary>Closes the ports and all connections at once.</summary>
    public Task KillAsync() => app.StopAsync(new CancellationToken(canceled: true));

    /// <summary>Drops all packets that arrive on the latest connection, as a firewall would.</summary>
    public void LoseConnection()
    {
        var socket = connections.Last();
        var (level, option) = socket.AddressFamily == AddressFamily.InterNetwork
            ? (SocketOptionLevel.IP, MinTtlOption)
            : (SocketOptionLevel.IPv6, MinHopCountOption);

        // No packet has that many hops left. Unlike a firewall's rule, this needs no root.
        socket.SetRawSocketOption((int)level, option, BitConverter.GetBytes(255));
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();

    private void ConfigureCalls(ListenOptions listener)
    {
        listener.Protocols = HttpProtocols.Http2;
        listener.Use(next => connection =>
        {
            connections.Enqueue(connection.Features.Get<IConnectionSocketFeature>()!.Socket);
            return next(connection);
        });
        listener.UseHttps(https => https.ServerCertificateSelector = (_, _) => Certificate);
    }

    private async Task AnswerAsync(HttpContext context)
    {
        var succeeds = context.Request.Path.Value switch
        {
            "/readyz" => IsReady,
            "/healthz" when context.Request.Query.ContainsKey("stale-routes") => HasStaleRoutes,
            _ => true,
        };
        await context.Request.Body.CopyToAsync(Stream.Null);
        context.Response.StatusCode = (int)(succeeds ? HttpStatusCode.OK : HttpStatusCode.ServiceUnavailable);
        await context.Response.WriteAsync($"node {Target.NodeId}");
    }
}
