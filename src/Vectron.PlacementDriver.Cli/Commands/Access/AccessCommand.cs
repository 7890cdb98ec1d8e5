using System.CommandLine;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Access;

/// <summary><c>access</c>: groups the commands for tokens and revocations, and runs the listings.</summary>
internal static class AccessCommand
{
    private const int MaxLimit = 10_000;

    private static readonly Argument<string?> Name = new("name")
    {
        Description = "Show only this NAME or ROLE/NAME",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<int?> Limit = new("--limit")
    {
        Description = $"Show the first N credentials, up to {MaxLimit} (default: 1000)",
    };

    /// <summary>Builds the command.</summary>
    public static Command Build() => new("access", "Creates tokens, lists callers, and revokes and admits names")
    {
        CreateTokenCommand.Build(),
        new Command("callers", "Lists the certificates and tokens that the nodes know, with their last use")
        {
            Name, Limit,
        }.WithReport(ListCallersAsync),
        RevokeCommand.Build(),
        AdmitCommand.Build(),
        new Command("revocations", "Lists the revoked names").WithReport(ListRevocationsAsync),
    };

    private static async Task<Report> ListCallersAsync(Session session, CancellationToken cancellationToken)
    {
        if (session.Get(Limit) is < 1 or > MaxLimit)
        {
            throw new UsageException($"--limit must be from 1 to {MaxLimit}");
        }

        var name = HolderName.RefuseToken(session.ParseResult.GetValue(Name) ?? "");
        var request = new ListCallersRequest { Name = name, Limit = session.Get(Limit) ?? 0 };
        var response = await session.Admin.ListCallersAsync(request, call: null, cancellationToken);
        return CallersReport.Of(response.Value);
    }

    private static async Task<Report> ListRevocationsAsync(Session session, CancellationToken cancellationToken)
    {
        var response = await session.Admin.ListRevocationsAsync(call: null, cancellationToken);
        return RevocationsReport.Of(response.Value);
    }
}
