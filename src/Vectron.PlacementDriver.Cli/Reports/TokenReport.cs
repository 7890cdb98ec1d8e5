using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The output of <c>access create-token</c>. It never holds the token itself.</summary>
/// <param name="Role">The token's role.</param>
/// <param name="Name">The holder's name.</param>
/// <param name="TokenFile">The file with the token.</param>
/// <param name="ListFile">The file with the hashes, for the nodes.</param>
internal sealed record TokenReport(string Role, string Name, string TokenFile, string ListFile) : Report
{
    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        console.WriteLine($"Wrote the token of {Role}/{Name} to {TokenFile}.");
        console.WriteLine($"It works once every node has {ListFile} as its -auth-tokens.");
    }
}
