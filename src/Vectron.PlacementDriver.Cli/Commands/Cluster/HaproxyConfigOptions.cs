using System.CommandLine;
using Vectron.PlacementDriver.Cli.Proxying;
using Vectron.PlacementDriver.CommandLine;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary>The options of <c>haproxy-config</c>.</summary>
internal sealed class HaproxyConfigOptions
{
    private readonly Option<string> client = new("--for")
    {
        Description = "The program that the proxy serves; a reranker counts as a worker (default: both kinds)",
        CustomParser = result => Choices.Parse(result, "--for", "worker", "gateway")[0],
        CompletionSources = { { "worker", "gateway" } },
        HelpName = "worker|gateway",
    };

    private readonly Option<string> certificate = new("--proxy-cert")
    {
        Description = "Makes the proxy add TLS with this certificate on its machine: "
            + "a PEM file that includes the key, or NAME.crt beside NAME.key",
        HelpName = "file",
        Validators = { PathArguments.RejectEmpty },
    };

    private readonly Option<string> ca = new("--proxy-ca")
    {
        Description = "CA certificates on the proxy's machine, PEM, with which the proxy verifies the nodes",
        HelpName = "file",
        Validators = { PathArguments.RejectEmpty },
    };

    private readonly Option<string> listen = new("--listen")
    {
        Description = "The address at which HAProxy accepts clients",
        DefaultValueFactory = _ => "127.0.0.1:6000",
        HelpName = "host:port",
    };

    private readonly Option<string> user = new("--user")
    {
        Description = "The name of the user and group that HAProxy switches to after root has started it",
        HelpName = "name",
    };

    /// <summary>Adds the options to a command, and returns it.</summary>
    public Command AddTo(Command command)
    {
        foreach (var option in new Option[] { client, certificate, ca, HttpPorts.Option, listen, user })
        {
            command.Add(option);
        }

        return command;
    }

    /// <summary>Returns the proxy's settings.</summary>
    /// <exception cref="UsageException">A value is wrong, or an option lacks another one that it needs.</exception>
    public ProxyOptions GetProxyOptions(Session session) => new(GetListenAddress(session))
    {
        User = GetUser(session),
        Client = session.Get(client) switch
        {
            null => ProxyClient.Any,
            "worker" => ProxyClient.Worker,
            _ => ProxyClient.Gateway,
        },
        TlsFiles = GetTlsFiles(session),
    };

    private ProxyTlsFiles? GetTlsFiles(Session session)
    {
        var (certificateFile, caFile) = (session.Get(certificate), session.Get(ca));
        if (certificateFile is null && caFile is null)
        {
            return null;
        }

        if (certificateFile is null || caFile is null)
        {
            throw new UsageException("--proxy-cert and --proxy-ca go together: give both, or neither");
        }

        if (!session.IsGiven(client))
        {
            throw new UsageException(
                "--proxy-cert needs --for worker or --for gateway, because a certificate has only one role");
        }

        return new ProxyTlsFiles(certificateFile, caFile);
    }

    private string GetListenAddress(Session session)
    {
        // An address such as ":6000" means all interfaces.
        var text = session.Get(listen)!;
        var isPortOnly = text.LastIndexOf(':') == 0;
        var address = isPortOnly ? $"0.0.0.0{text}" : text;
        var (host, port) = ProxyTarget.TrySplit(address)
            ?? throw new UsageException($"--listen is '{text}', must be host:port, for example 127.0.0.1:6000");
        return $"{host}:{port}";
    }

    private string? GetUser(Session session)
    {
        var name = session.Get(user);
        if (name is not null && !IsUserName(name))
        {
            throw new UsageException($"--user is '{name}', must be the name of a user, for example haproxy");
        }

        return name;
    }

    private static bool IsUserName(string text) => text.Any(char.IsAsciiLetter)
        && text.All(character => char.IsAsciiLetterOrDigit(character) || character is '.' or '-' or '_');
}
