namespace Drcm.StateMachine.Configuration.Syntax;

/// <summary>Collects findings, at most <see cref="CmLimits.DiagnosticsMax"/>, and notes whether one of them forbids to
/// run.</summary>
internal sealed class DiagnosticBag
{
    private readonly List<Diagnostic> _findings = [];
    private int _dropped;

    /// <summary>True after an error in something that all nodes must agree on. Then there is no definition.</summary>
    public bool HasFatal { get; private set; }

    public void Warn(SourcePosition at, string what, string remedy) => Add(Diagnostic.Warning(at, what, remedy));

    /// <summary>Reports an error. The caller leaves the faulty part out.</summary>
    public void Error(SourcePosition at, string what, string remedy) => Add(Diagnostic.Error(at, what, remedy));

    public void Fatal(SourcePosition at, string what, string remedy)
    {
        HasFatal = true;
        Error(at, what, remedy);
    }

    public ImmutableArray<Diagnostic> Ordered()
    {
        var ordered = Diagnostic.InOrder(_findings);
        return _dropped == 0
            ? [.. ordered]
            :
            [
                .. ordered,
                new Diagnostic(
                    Severity.Error,
                    0,
                    0,
                    $"{_dropped} more findings are not shown",
                    "correct those above first"
                ),
            ];
    }

    public void Add(Diagnostic finding)
    {
        if (_findings.Count < CmLimits.DiagnosticsMax)
            _findings.Add(finding);
        else
            _dropped++;
    }
}
