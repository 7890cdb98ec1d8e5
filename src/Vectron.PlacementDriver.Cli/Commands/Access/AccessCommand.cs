using System.CommandLine;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Access;

/// <summary><c>access</c>: groups the commands for tokens and revocations, and runs the latter.</summary>
internal static class AccessCommand
{
    private static readonly TimeSpan MaxClockWait = TimeSpan.FromSeconds(5);

    private static readonly Argument<string> Name = new("name")
    {
        Description = "NAME in all roles, such as tom, or ROLE/NAME in one. Letter case counts",
    };

    private static readonly Option<bool> Force = new("--force") { Description = "Allow your own name" };

    /// <summary>Builds the command.</summary>
    public static Command Build() => new("access", "Creates tokens, and revokes certificates and tokens")
    {
        CreateTokenCommand.Build(),
        new Command("revoke", "Revokes every certificate and token that a name has now, on all nodes; new ones work")
        {
            Name, Force, ChangeCommand.DryRun,
        }.WithReport(RevokeAsync),
        new Command("revocations", "Lists the revoked names").WithReport(ListAsync),
    };

    private static async Task<Report> RevokeAsync(Session session, CancellationToken cancellationToken)
    {
        await VersionGuard.CheckClusterAsync(session, cancellationToken);
        var request = new RevokeNameRequest
        {
            Name = session.GetRequired(Name),
            Force = session.Get(Force),
            CallerUnixMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds(),
        };
        if (session.Get(ChangeCommand.DryRun))
        {
            var dryRun = new DryRunRequest { RevokeName = request, SkipPlan = true };
            return DryRunReport.Of([await ChangeCommand.DryRunAsync(session, dryRun, cancellationToken)], dangers: []);
        }

        var response = await session.Admin.RevokeNameAsync(request, call: null, cancellationToken);
        return await AwaitOwnClockAsync(response.Value, TimeProvider.System, cancellationToken);
    }

    /// <summary>Waits until a credential that this machine makes is newer than the revocation, or warns.</summary>
    internal static async Task<RevocationReport> AwaitOwnClockAsync(
        RevokeNameResponse response, TimeProvider time, CancellationToken cancellationToken)
    {
        var issuedUpTo = response.Revocation.IssuedUpToUnixMs;
        List<string> warnings = [];
        if (!response.Enforced)
        {
            warnings.Add("the node runs without TLS, so it lets everybody in");
        }

        var lag = DateTimeOffset.FromUnixTimeMilliseconds(issuedUpTo + 1) - time.GetUtcNow();
        if (lag > MaxClockWait)
        {
            warnings.Add(
                $"this machine's clock is behind that time, so make new credentials only in {Display.FormatAge(lag)}");
        }
        else if (lag > TimeSpan.Zero)
        {
            await Task.Delay(lag + TimeSpan.FromMilliseconds(1), time, cancellationToken);
        }

        return new RevocationReport(response.Revocation.Name, issuedUpTo, [.. warnings]);
    }

    private static async Task<Report> ListAsync(Session session, CancellationToken cancellationToken)
    {
        var response = await session.Admin.ListRevocationsAsync(call: null, cancellationToken);
        return RevocationsReport.Of(response.Value);
    }
}
