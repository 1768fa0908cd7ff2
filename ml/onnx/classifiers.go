package onnx

import (
	"math"

	"gonum.org/v1/gonum/floats"
)

// classifier returns an operator that gives each row a label and some scores, mostly one for each label. work is what
// a row costs. judge fills in the scores of one row, and returns the place of its label. If there are trees, they add
// up the scores before that.
func classifier(labels []float64, scores, work int, trees *forest, judge func(row, scores []float64) int) operator {
	return func(c *call) *tensor {
		rows, width := c.in[0].shape[0], c.width(1)
		chosen := c.empty(rows)
		c.second = c.empty(rows, scores)
		c.spend(rows * work)
		if trees != nil {
			trees.add(c.in[0].nums, width, c.second.nums, scores)
		}
		for i := range rows {
			own := c.second.nums[i*scores : (i+1)*scores]
			chosen.nums[i] = labels[judge(c.in[0].nums[i*width:(i+1)*width], own)]
		}
		return chosen
	}
}

func (n *node) labels() []float64 {
	return n.list("classlabels_strings", "classlabels_int64s", "classlabels_ints")
}

// transforms turn scores into probabilities.
var transforms = map[string]func(scores []float64){
	"NONE":     func([]float64) {},
	"LOGISTIC": logisticAll,
	"SOFTMAX":  softmax,
}

func (n *node) transform() (name string) {
	if name = n.text("post_transform", "NONE"); transforms[name] == nil {
		unsupported(n.op + " with " + name)
	}
	return name
}

func logistic(x float64) float64 { return 1 / (1 + math.Exp(-x)) }

func logisticAll(scores []float64) {
	for i, s := range scores {
		scores[i] = logistic(s)
	}
}

func softmax(scores []float64) {
	total := floats.LogSumExp(scores)
	for i, s := range scores {
		scores[i] = math.Exp(s - total)
	}
}

// dot multiplies a with as many numbers of b.
func dot(a, b []float64) float64 { return floats.Dot(a, b[:len(a)]) }

// checkOneScore refuses a model with a single score that has to choose among more than two labels.
func checkOneScore(labels []float64) {
	if len(labels) > 2 {
		refuse("This model has scores for only one of its %d labels", len(labels))
	}
}

func linear(n *node) operator {
	labels, weights, start := n.labels(), n.list("coefficients"), n.list("intercepts")
	transform := transforms[n.transform()]
	if start == nil {
		start = make([]float64, len(labels))
	}
	if len(start) == 1 {
		checkOneScore(labels)
	}
	return classifier(labels, len(labels), len(weights), nil, func(row, scores []float64) int {
		checkWidth(len(weights) == len(start)*len(row))
		for i := range start {
			scores[i] = start[i] + dot(row, weights[i*len(row):])
		}
		if len(start) == 1 { // one score that speaks for the second label
			scores[0], scores[1] = -scores[0], scores[0]
		}
		best := floats.MaxIdx(scores)
		transform(scores)
		return best
	})
}

// supportVectors is scikit-learn's SVC, and so LIBSVM: each pair of labels has a score, and votes for one of the two.
func supportVectors(n *node) operator {
	labels, counts, vectors := n.labels(), n.list("vectors_per_class"), n.list("support_vectors")
	weights, start := n.list("coefficients"), n.list("rho")
	a, b := n.list("prob_a"), n.list("prob_b")
	kernel, total, k := n.kernel(), 0, len(labels)
	ends := make([]int, k)
	for i := range ends {
		total += int(counts[i])
		ends[i] = total
	}
	pairs := k * (k - 1) / 2
	scores := k
	if a == nil {
		scores = pairs
	}
	if k < 2 || len(start) != pairs || total > len(weights) || len(weights) != total*(k-1) || a != nil && len(a) != pairs || len(a) != len(b) {
		panic(errMisfit)
	}
	judge := func(row, scores []float64) int {
		checkWidth(len(vectors) == total*len(row))
		near := make([]float64, total)
		for i := range near {
			near[i] = kernel(row, vectors[i*len(row):(i+1)*len(row)])
		}
		votes, chances, pair := make([]float64, k), make([]float64, k*k), 0
		for i := range k {
			for j := i + 1; j < k; j++ {
				ofI, ofJ := ends[i]-int(counts[i]), ends[j]-int(counts[j])
				score := start[pair] + dot(near[ofI:ends[i]], weights[(j-1)*total+ofI:]) + dot(near[ofJ:ends[j]], weights[i*total+ofJ:])
				if score > 0 {
					votes[i]++
				} else {
					votes[j]++
				}
				if a == nil {
					scores[pair] = score
				} else {
					p := min(max(logistic(-a[pair]*score-b[pair]), 1e-7), 1-1e-7)
					chances[i*k+j], chances[j*k+i] = p, 1-p
				}
				pair++
			}
		}
		if a != nil {
			couple(chances, scores)
		}
		return floats.MaxIdx(votes)
	}
	return classifier(labels, scores, len(vectors)+len(weights)+100*k*k, nil, judge)
}

// kernel returns the function that tells how near two rows are.
func (n *node) kernel() func(a, b []float64) float64 {
	params := n.list("kernel_params")
	gamma, start, degree := params[0], params[1], params[2]
	switch name := n.text("kernel_type", "LINEAR"); name {
	case "LINEAR":
		return dot
	case "POLY":
		return func(a, b []float64) float64 { return math.Pow(gamma*dot(a, b)+start, degree) }
	case "SIGMOID":
		return func(a, b []float64) float64 { return math.Tanh(gamma*dot(a, b) + start) }
	case "RBF":
		return func(a, b []float64) float64 {
			sum := 0.0
			for i, x := range a {
				sum += (x - b[i]) * (x - b[i])
			}
			return math.Exp(-gamma * sum)
		}
	default:
		unsupported("an SVM with the kernel " + name)
		return nil
	}
}

// couple finds the probabilities p of all labels that fit best to those within pairs (chances[i*k+j] is
// that of i against j). It stops where LIBSVM stops: Wu, Lin and Weng (2004), algorithm 2.
func couple(chances, p []float64) {
	k := len(p)
	q, qp := make([]float64, k*k), make([]float64, k)
	for i := range k {
		p[i] = 1 / float64(k)
		for j := range k {
			if j != i {
				q[i*k+i] += chances[j*k+i] * chances[j*k+i]
				q[i*k+j] = -chances[j*k+i] * chances[i*k+j]
			}
		}
	}
	for range max(100, k) {
		for i := range k {
			qp[i] = dot(q[i*k:(i+1)*k], p)
		}
		pqp, worst := dot(p, qp), 0.0
		for _, x := range qp {
			worst = max(worst, math.Abs(x-pqp))
		}
		if worst < 0.005/float64(k) {
			return
		}
		for i := range k {
			step := (pqp - qp[i]) / q[i*k+i]
			p[i] += step
			pqp = (pqp + step*(step*q[i*k+i]+2*qp[i])) / (1 + step) / (1 + step)
			for j := range k {
				qp[j] = (qp[j] + step*q[i*k+j]) / (1 + step)
				p[j] /= 1 + step
			}
		}
	}
}
