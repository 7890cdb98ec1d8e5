using System.Globalization;
using System.Net;
using System.Text;

namespace Vectron.PlacementDriver.Testing.History;

/// <summary>
/// Draws a linearizability violation as a timeline, with one row per client and one bar per call. The numbered calls
/// form the longest valid sequence that was found. The red call does not fit into that sequence. Grey calls have an
/// unknown outcome.
/// </summary>
public static class TimelineSvg
{
    private const int Width = 1200;
    private const int LeftMargin = 90;
    private const int RowHeight = 46;
    private const int BarHeight = 26;
    private const int TopMargin = 56;

    /// <summary>Returns the timeline as an SVG document.</summary>
    public static string Draw(Violation violation)
    {
        int[] clients = [.. violation.Operations.Select(operation => operation.ClientId).Distinct().Order()];
        var begin = violation.Operations.Min(operation => operation.StartTimestamp);
        var end = violation.Operations.Max(operation => operation.EndTimestamp == Operation.Never ? operation.StartTimestamp + 1 : operation.EndTimestamp);
        var height = TopMargin + (clients.Length * RowHeight) + 20;
        var svg = new StringBuilder();
        svg.Append(CultureInfo.InvariantCulture, $"""
            <svg xmlns="http://www.w3.org/2000/svg" width="{Width}" height="{height}" font-family="sans-serif" font-size="12">
            <rect width="100%" height="100%" fill="white"/>
            <text x="10" y="20" font-size="15">'{HtmlEncode(violation.Key)}' is not linearizable</text>
            <text x="10" y="40">after {violation.LongestValidOrder.Length} numbered calls the state is {HtmlEncode(violation.State)}; no valid order includes the red call</text>

            """);
        for (var row = 0; row < clients.Length; row++)
        {
            var y = TopMargin + (row * RowHeight);
            svg.Append(CultureInfo.InvariantCulture, $"""
                <text x="10" y="{y + 18}">client {clients[row]}</text>
                <line x1="{LeftMargin}" y1="{y + 13}" x2="{Width - 10}" y2="{y + 13}" stroke="#ddd"/>

                """);
        }

        foreach (var operation in violation.Operations)
        {
            AppendBar(svg, violation, operation, TopMargin + (Array.IndexOf(clients, operation.ClientId) * RowHeight), begin, end);
        }

        return svg.Append("</svg>\n").ToString();
    }

    private static void AppendBar(StringBuilder svg, Violation violation, Operation operation, int y, long begin, long end)
    {
        double GetX(long time) => LeftMargin + ((double)(time - begin) / Math.Max(1, end - begin) * (Width - LeftMargin - 20));
        var startX = GetX(operation.StartTimestamp);
        var endX = operation.EndTimestamp == Operation.Never ? Width - 10 : Math.Max(GetX(operation.EndTimestamp), startX + 4);
        var orderIndex = violation.LongestValidOrder.IndexOf(operation);
        var (fill, stroke) = operation == violation.ViolatingOperation ? ("#fdd", "#c00")
            : operation.Outcome == Outcome.Unknown ? ("#eee", "#999") : ("#def", "#36c");
        var response = operation.Outcome == Outcome.Ok ? operation.Response : "unknown";
        var label = $"{(orderIndex < 0 ? "" : $"{orderIndex + 1}. ")}{operation.Name}({operation.Argument}) → {response}";
        svg.Append(CultureInfo.InvariantCulture, $"""
            <g><title>{HtmlEncode(operation.ToString())}</title>
            <rect x="{startX:F1}" y="{y}" width="{endX - startX:F1}" height="{BarHeight}" rx="3" fill="{fill}" stroke="{stroke}"/>
            <text x="{startX + 4:F1}" y="{y + 17}">{HtmlEncode(label)}</text></g>

            """);
    }

    private static string HtmlEncode(string text) => WebUtility.HtmlEncode(text);
}
