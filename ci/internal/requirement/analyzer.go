package requirement

// AnalyzerNote returns the words that follow the basis of a pass if the pass rests on a team's
// own analyzer, whose rules evctl cannot verify. Otherwise it returns "".
func AnalyzerNote(restsOnAnalyzer bool) string {
	if restsOnAnalyzer {
		return " (the team's own analyzer)"
	}
	return ""
}
